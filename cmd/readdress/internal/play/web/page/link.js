// The state as a URL fragment: "#v1." and its JSON, deflated, in base64url.

import { withoutSecrets } from './secrets.js';

const PREFIX = '#v1.';
const MAX_LENGTH = 500_000; // browsers refuse URLs from about a megabyte
const MAX_FILES = 5000;

/** What stands before the user's name: a scheme, which may be mistyped, doubled, in quotes or behind `curl`. */
const SCHEME = /^\s*(?:curl\s+)?["']?(?:(?:[\w+.-]*:?\/\/)+|https?:\/?)?/i;
const USER = /^(?:[^:/?#[]|\[[^\]]*\])*/;
/** Digits that end the host, as in web:80/a@b. In bob:12#3@web they begin a password. */
const PORT = /^:\d*(?:[/?]|#(?![^/?]*@)|["'\s]*$)/;
/** A password ends at the last @ before the path. It may also have a slash, or its @ may not have been typed yet. */
const PASSWORD = /^:(?:[^/?]*(?=@)|[^@]*@[^/?#]*(?=@)|[^@]*(?=@)|[^/?#]*)/;

/** Leaves out the password of a URL as it was typed. @param {string} url */
function withoutPassword(url) {
  const scheme = SCHEME.exec(url)?.[0] ?? '';
  const user = USER.exec(url.slice(scheme.length))?.[0] ?? '';
  const rest = url.slice(scheme.length + user.length);
  return PORT.test(rest) ? url : scheme + user + rest.replace(PASSWORD, ':omitted');
}

/**
 * Returns the fragment for a state, whether it leaves out credentials, and the lines where it may leave out more.
 * @param {State} state
 * @param {SourceFile[]} local files that need only be named, as long as they are unedited
 * @param {number} limit the largest size of the JSON in bytes
 * @param {string[]} missing local files that the page does not have, whose names stay in the link
 */
export async function encode(state, local, limit, missing = []) {
  const headers = state.headers?.replace(/^([ \t]*(?:(?:proxy-)?authorization|cookie)[ \t]*:).*/gim, '$1 omitted');
  const url = state.url && withoutPassword(state.url);
  let redacted = headers !== state.headers || url !== state.url;
  /** @type {(LineRange & {file: string})[]} */
  const doubts = [];
  const present = state.files.map(({ name, text }) => {
    if (local.some((file) => file.name === name && file.text === text)) return { name };
    const safe = withoutSecrets(text);
    redacted ||= safe.text !== text;
    for (const range of safe.doubts) doubts.push({ file: name, ...range });
    return { name, text: safe.text };
  });
  const files = [...present, ...missing.map((name) => ({ name }))];
  const tooLarge = new Error('This is too large for a link, so reloading the page would lose your edits.');
  const json = new TextEncoder().encode(JSON.stringify({ ...state, url, headers, files }));
  if (json.length > limit || files.length > MAX_FILES) throw tooLarge;
  const packed = await new Response(new Response(json).body?.pipeThrough(new CompressionStream('deflate'))).arrayBuffer();
  const base64 = btoa(Array.from(new Uint8Array(packed), (byte) => String.fromCharCode(byte)).join(''));
  const fragment = PREFIX + base64.replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '');
  if (fragment.length > MAX_LENGTH) throw tooLarge;
  return { fragment, redacted, doubts };
}

/** Returns undefined as soon as the text exceeds the limit. @param {string} base64 @param {number} limit */
async function inflate(base64, limit) {
  const packed = Uint8Array.from(atob(base64.replaceAll('-', '+').replaceAll('_', '/')), (c) => c.charCodeAt(0));
  // Each chunk is inflated whole, to as much as a thousand times its size.
  const chunks = new ReadableStream({
    start(controller) {
      for (let i = 0; i < packed.length; i += 1024) controller.enqueue(packed.subarray(i, i + 1024));
      controller.close();
    },
  });
  const reader = chunks.pipeThrough(new DecompressionStream('deflate')).getReader();
  const decoder = new TextDecoder();
  for (let text = '', size = 0; size <= limit;) {
    const { done, value } = await reader.read();
    if (done) return text;
    size += value.length;
    text += decoder.decode(value, { stream: true });
  }
  await reader.cancel();
  return undefined;
}

/** @param {string} json @returns {State} */
function parseState(json) {
  const { files, ...fields } = JSON.parse(json);
  const strings = [...Object.values(fields), ...files.flatMap((/** @type {SourceFile} */ file) => [file.name, file.text ?? ''])];
  if (files.length > MAX_FILES || strings.some((value) => typeof value !== 'string')) throw new Error('not a state');
  return { ...fields, files };
}

/**
 * Reverses encode, and names the local files that the page does not have. Its errors are written for the user.
 * @param {string} fragment @param {SourceFile[]} local @param {number} limit
 * @returns {Promise<{state: State, missing: string[]}>}
 */
export async function decode(fragment, local, limit) {
  let state;
  try {
    if (!fragment.startsWith(PREFIX)) throw new Error('unknown format');
    const json = await inflate(fragment.slice(PREFIX.length), limit);
    if (json !== undefined) state = parseState(json);
  } catch (cause) {
    throw new Error('This link is damaged or incomplete. Check that all of it was copied.', { cause });
  }
  if (!state) throw new Error(`This link was not opened, because it expands to more than ${limit >> 20} MiB.`);
  const files = [];
  const missing = [];
  for (const { name, text } of state.files) {
    const file = typeof text === 'string' ? { name, text } : local.find((other) => other.name === name);
    if (file) files.push(file);
    else missing.push(name);
  }
  return { state: { ...state, files }, missing };
}
