// The state as a URL fragment: "#v1." and its JSON, deflated, in base64url.

const PREFIX = '#v1.';
const MAX_LENGTH = 500_000; // browsers refuse URLs from about a megabyte
const MAX_FILES = 5000;

/** @param {string} text */
function holdsSecret(text) {
  // A reference to a Secret has the kind too, but it is nested and has no data.
  const kind = /\bkind["'\\ \t]*:\s*(?:[&!]\S{1,64}\s+)?["'\\]*Secret(?:List)?\b/;
  const object = /^["']?kind\W+Secret\b|\b(?:data|stringData)["'\\ \t]*:/m;
  return (kind.test(text) && object.test(text)) || text.includes('PRIVATE KEY-----');
}

/**
 * Blanks each document that holds a Secret, and keeps the line numbers. Of a List
 * in kubectl's layout it blanks only the item. It works on the text, because a link
 * is also made while the YAML is broken, and would rather remove too much.
 * @param {string} text
 */
export function withoutSecrets(text) {
  const blank = (/** @type {string} */ part) => (holdsSecret(part) ? `# A Secret was left out.${part.replace(/[^\n]+/g, '')}` : part);
  const blankItems = (/** @type {string} */ doc) => doc.split(/^(?=[^\s#])/m).map((part) => (part.startsWith('- ') ? blank(part) : part)).join('');
  return text.split(/^(---[ \t]*(?:#.*)?\n)/m).map((doc) => blank(blankItems(doc))).join('');
}

/**
 * Returns the fragment for a state, and whether it leaves out credentials.
 * @param {State} state
 * @param {SourceFile[]} local files that need only be named, as long as they are unedited
 * @param {number} limit the largest size of the JSON in bytes
 */
export async function encode(state, local, limit) {
  const headers = state.headers?.replace(/^([ \t]*(?:(?:proxy-)?authorization|cookie)[ \t]*:).*/gim, '$1 omitted');
  let redacted = headers !== state.headers;
  const files = state.files.map(({ name, text }) => {
    if (local.some((file) => file.name === name && file.text === text)) return { name };
    const safe = withoutSecrets(text);
    redacted ||= safe !== text;
    return { name, text: safe };
  });
  const tooLarge = new Error('This is too large for a link, so reloading the page would lose your edits.');
  const json = new TextEncoder().encode(JSON.stringify({ ...state, headers, files }));
  if (json.length > limit || files.length > MAX_FILES) throw tooLarge;
  const packed = await new Response(new Response(json).body?.pipeThrough(new CompressionStream('deflate'))).arrayBuffer();
  const base64 = btoa(Array.from(new Uint8Array(packed), (byte) => String.fromCharCode(byte)).join(''));
  const fragment = PREFIX + base64.replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '');
  if (fragment.length > MAX_LENGTH) throw tooLarge;
  return { fragment, redacted };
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
 * Reverses encode. Its errors are written for the user.
 * @param {string} fragment @param {SourceFile[]} local @param {number} limit
 * @returns {Promise<State>}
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
  const files = state.files.map(({ name, text }) => {
    const file = typeof text === 'string' ? { name, text } : local.find((other) => other.name === name);
    if (!file) throw new Error(`This link names the local file ${name.slice(0, 200)} but does not contain it. Use "Copy link" to share files.`);
    return file;
  });
  return { ...state, files };
}
