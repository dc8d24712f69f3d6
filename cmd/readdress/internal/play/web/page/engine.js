// The connection to the engine, which runs in the server or in a worker.

import { messageOf } from './dom.js';

const TIMEOUT_SECONDS = 120;

/** @param {string} query @returns {Promise<string>} */
async function askServer(query) {
  const response = await fetch('answer', { method: 'POST', body: query, signal: AbortSignal.timeout(TIMEOUT_SECONDS * 1000) })
    .catch(() => Promise.reject(new Error('the server does not answer: check that readdress play is still running')));
  if (!response.ok) throw new Error(await response.text());
  return response.text();
}

// The Content-Security-Policy permits one Trusted Types policy, which permits one script.
const scripts = { createScriptURL: (/** @type {string} */ _url) => 'worker.js' };
const workerURL = (globalThis.trustedTypes?.createPolicy('worker', scripts) ?? scripts).createScriptURL('');

/** @type {Worker | undefined} */
let worker;

/** After a failure, the next query starts a new worker. @param {string} query @returns {Promise<string>} */
async function askWorker(query) {
  const { promise, resolve, reject } = Promise.withResolvers();
  const timer = setTimeout(reject, TIMEOUT_SECONDS * 1000, `no answer in ${TIMEOUT_SECONDS} seconds`);
  worker ??= new Worker(workerURL);
  worker.onmessage = ({ data }) => (data.reply ? resolve(data.reply) : reject(data.error ?? 'it crashed'));
  worker.onerror = (event) => reject(event.message ?? 'worker.js did not load');
  worker.postMessage(query);
  try {
    return await promise;
  } catch (cause) {
    worker.terminate();
    worker = undefined;
    throw new Error(`the engine stopped (${cause}): edit the input to try again`, { cause });
  } finally {
    clearTimeout(timer);
  }
}

/**
 * Returns a function that asks about a state. One query is under way at a time.
 * If the state changes meanwhile, the reply is dropped and only the newest is sent.
 * @param {Setup} setup @param {(reply: Reply) => void} onReply
 * @returns {(state: State) => Promise<void>}
 */
export function connect({ wasm, maxQuery }, onReply) {
  /** @param {State} state @returns {Promise<Reply>} */
  async function ask(state) {
    const query = JSON.stringify(state);
    if (new TextEncoder().encode(query).length > maxQuery) {
      return { error: `the input is larger than ${maxQuery >> 20} MiB: shorten it, or use readdress explain` };
    }
    try {
      return JSON.parse(await (wasm ? askWorker : askServer)(query));
    } catch (error) {
      return { error: messageOf(error) };
    }
  }

  /** @type {State | undefined} */
  let newest;
  return async (state) => {
    const busy = newest !== undefined;
    newest = state;
    if (busy) return;
    let reply;
    do {
      state = newest;
      reply = await ask(state);
    } while (state !== newest);
    newest = undefined;
    onReply(reply);
  };
}
