// Starts the browser and the two forms of the playground, which the run script has built.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { extname, resolve } from 'node:path';
import { createInterface } from 'node:readline';
import { inflateSync } from 'node:zlib';
import { chromium } from 'playwright-core';

export const TOOL = resolve('readdress');

export function launch(...flags) {
  return chromium.launch({
    executablePath: process.env.CHROMIUM,
    args: ['--disable-gpu', '--disable-quic', '--no-first-run', '--disable-background-networking', '--disable-component-update', '--disable-sync', ...flags],
  });
}

/** Runs readdress play. Its stop function resolves to the exit status. */
export async function serveTool(args = [], cwd = '.') {
  const child = spawn(TOOL, ['play', '-port', '0', ...args], { cwd, stdio: ['ignore', 'pipe', 'ignore'] });
  const exited = once(child, 'exit').then(([status]) => status);
  const stop = () => {
    child.kill('SIGINT');
    return exited;
  };
  for await (const url of createInterface(child.stdout)) return { url, stop };
  throw new Error(`readdress play exited with status ${await exited}`);
}

/** Serves the static folder as a plain host would: below a path, without security headers. */
export async function serveStatic() {
  const types = { '.html': 'text/html', '.js': 'text/javascript', '.css': 'text/css', '.svg': 'image/svg+xml' };
  const files = new Map(readdirSync('static').map((name) => [`/play/${name}`, readFileSync(`static/${name}`)]));
  const server = createServer((request, response) => {
    const path = request.url.replace(/\/$/, '/index.html');
    response.writeHead(files.has(path) ? 200 : 404, { 'Content-Type': types[extname(path)] ?? 'application/octet-stream' });
    response.end(files.get(path));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  return { url: `http://127.0.0.1:${server.address().port}/play/`, files, stop: () => server.close().closeAllConnections() };
}

export const FORMS = { served: serveTool, static: serveStatic };

/** Waits until the page shows the reply to its current state. */
export function settled(page) {
  return page.waitForSelector('#result[aria-busy=false]');
}

/** Opens a page. Its uncaught errors, policy violations and requests are recorded in page.log. */
export async function open(browser, url, options = {}) {
  const page = await browser.newPage({ permissions: ['clipboard-read', 'clipboard-write'], ...options });
  page.setDefaultTimeout(180_000);
  page.log = { errors: [], requests: [] };
  page.on('pageerror', (error) => page.log.errors.push(error.message));
  page.on('console', (message) => /Content.Security.Policy/.test(message.text()) && page.log.errors.push(message.text()));
  page.context().on('request', (request) => page.log.requests.push(request));
  await page.goto(url);
  await settled(page);
  return page;
}

/** Replaces the text of a control in one edit, and waits for the result. */
export async function paste(page, selector, text) {
  await page.$eval(selector, (control, value) => {
    control.value = value;
    control.dispatchEvent(new Event('input'));
  }, text);
  await settled(page);
}

export async function click(page, selector) {
  await page.click(selector);
  await settled(page);
}

export function texts(page, selector) {
  return page.locator(selector).allTextContents();
}

export async function copyLink(page) {
  await page.click('#share');
  await page.waitForSelector('text=Link copied');
  return page.evaluate(() => navigator.clipboard.readText());
}

/** Returns the JSON in a link. */
export function unpack(url) {
  return inflateSync(Buffer.from(url.split('#v1.')[1], 'base64url')).toString();
}

export async function choose(page, label) {
  await page.selectOption('#examples', { label });
  await settled(page);
}

/** Returns an Ingress that strips /NAME on shop.example and forwards to the Service NAME. */
export function ingress(name) {
  return `apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: ${name}
  annotations:
    nginx.ingress.kubernetes.io/use-regex: "true"
    nginx.ingress.kubernetes.io/rewrite-target: /$2
spec:
  ingressClassName: nginx
  rules:
  - host: shop.example
    http:
      paths:
      - path: /${name}(/|$)(.*)
        pathType: ImplementationSpecific
        backend:
          service:
            name: ${name}
            port:
              number: 80
`;
}
