// Measures the time from an input event until its result is laid out, with 100
// Ingresses on one host. An edit of the manifests compiles all of them again.

import { statSync } from 'node:fs';
import { FORMS, ingress, launch, open, paste } from './harness.js';

/** Runs in the page, and returns the sorted times in milliseconds. */
async function type(control) {
  const result = document.getElementById('result');
  const times = [];
  control.focus();
  control.setSelectionRange(control.value.length, control.value.length);
  for (let i = 0; i < 50; i++) {
    const { promise, resolve } = Promise.withResolvers();
    const observer = new MutationObserver(() => result.ariaBusy === 'false' && resolve());
    observer.observe(result, { attributes: true });
    let start;
    addEventListener('input', () => (start = performance.now()), { capture: true, once: true });
    document.execCommand('insertText', false, 'x');
    await promise;
    const text = result.innerText; // forces the layout
    times.push(performance.now() - start);
    if (!text.startsWith('Forwarded to default/app50:80')) throw new Error(`unexpected result: ${text}`);
    observer.disconnect();
    await new Promise((wake) => setTimeout(wake, 100));
  }
  return times.sort((a, b) => a - b);
}

const manifests = Array.from({ length: 100 }, (_, i) => ingress(`app${i}`)).join('---\n');
const browser = await launch();
console.log(`Chromium ${browser.version()}, engine.wasm.gz ${(statSync('static/engine.wasm.gz').size / 1e6).toFixed(1)} MB`);
for (const [form, serve] of Object.entries(FORMS)) {
  const server = await serve();
  try {
    const page = await open(browser, server.url);
    console.log(`${form}: ready in ${Math.round(await page.evaluate(() => performance.now()))} ms`);
    await paste(page, '#text', `${manifests}# `);
    await paste(page, '[name=url]', 'https://shop.example/app50/cart');
    for (const [field, selector] of [['URL', '[name=url]'], ['manifests', '#text']]) {
      const times = await page.$eval(selector, type);
      console.log(`${form}: editing the ${field}: median ${times[25].toFixed(0)} ms, 90th percentile ${times[45].toFixed(0)} ms`);
    }
    await page.close();
  } finally {
    await server.stop();
  }
}
await browser.close();
