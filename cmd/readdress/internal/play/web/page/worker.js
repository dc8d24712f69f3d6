// Runs the WebAssembly engine off the main thread, so that typing never waits for it.

importScripts('wasm_exec.js');

async function start() {
  const response = await fetch('engine.wasm.gz');
  if (!response.ok) throw new Error(`engine.wasm.gz has status ${response.status}`);
  let bytes = await response.arrayBuffer();
  // If the host sent the file with Content-Encoding, the browser has unpacked it.
  if (new DataView(bytes).getUint16(0) === 0x1f8b) {
    bytes = await new Response(new Response(bytes).body?.pipeThrough(new DecompressionStream('gzip'))).arrayBuffer();
  }
  const go = new Go();
  const { instance } = await WebAssembly.instantiate(bytes, go.importObject);
  go.run(instance);
}

const started = start();

addEventListener('message', async ({ data }) => {
  try {
    await started;
    postMessage({ reply: readdressAnswer(data) });
  } catch (error) {
    postMessage({ error: String(error) });
  }
});
