// What the address bar and a copied link keep, and what the page says about that.

import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { after, test } from 'node:test';
import { choose, click, copyLink, ingress, launch, open, paste, serveTool, settled, texts, unpack } from './harness.js';

const SECRET = 'apiVersion: v1\nkind: Secret\nmetadata:\n  name: login\nstringData:\n  password: hunter2\n';
const PHONE = { viewport: { width: 360, height: 640 } };

const browser = await launch();
const server = await serveTool();
after(() => Promise.all([browser.close(), server.stop()]));

/** Opens a page for one test, which fails if the page has an uncaught error. */
async function openFor(t, url = server.url, options = {}) {
  const page = await open(browser, url, options);
  t.after(async () => {
    await page.close();
    assert.deepEqual(page.log.errors, []);
  });
  return page;
}

/** Waits until the link in the address bar contains a word. */
function saved(page, word) {
  return page.waitForURL((url) => url.hash.startsWith('#v1.e') && unpack(url.href).includes(word));
}

async function reload(page) {
  await page.reload();
  await settled(page);
}

/** Makes the page's timers fire, so that a link which is going to be saved has been. */
async function flushTimers(page) {
  await page.clock.runFor(1000);
  await copyLink(page); // it is made like the saved link, and later
}

function isInView(page, selector) {
  return page.$eval(selector, (element) => {
    const { left, top, height } = element.getBoundingClientRect();
    return element.contains(document.elementFromPoint(left + 20, top + height / 2));
  });
}

for (const line of ['kind: secret\n', 'Kind: Secret\n', 'kind Secret\n', '']) {
  test(`no link has the values of a Secret with the line ${JSON.stringify(line)}`, async (t) => {
    const page = await openFor(t);
    const text = SECRET.replace('kind: Secret\n', line);
    await paste(page, '#text', text);
    await saved(page, 'login');
    for (const link of [page.url(), await copyLink(page)]) {
      assert.equal(JSON.parse(unpack(link)).files[0].text, text.replace('hunter2', '"omitted"'));
    }
  });
}

test('a Backspace in the kind reveals no value', async (t) => {
  const page = await openFor(t);
  await paste(page, '#text', SECRET);
  await page.$eval('#text', (area, at) => area.setSelectionRange(at, at), SECRET.indexOf('\nmetadata'));
  await page.press('#text', 'Backspace');
  await saved(page, 'kind: Secre\\n');
  assert.doesNotMatch(unpack(page.url()), /hunter2/);
});

test('no link has the password of the URL', async (t) => {
  const page = await openFor(t);
  await paste(page, '[name=url]', 'https://me:hunter2@shop.example/api');
  await saved(page, 'https://me');
  for (const link of [page.url(), await copyLink(page)]) assert.equal(JSON.parse(unpack(link)).url, 'https://me:omitted@shop.example/api');
});

const item = (text) => `  - ${text.trimEnd().replaceAll('\n', '\n    ')}\n`;
const items = [
  { apiVersion: 'networking.k8s.io/v1', kind: 'Ingress', metadata: { name: 'shop' }, spec: { rules: [{ host: 'shop.example' }] } },
  { apiVersion: 'v1', data: { password: 'hunter2' }, kind: 'Secret', metadata: { name: 'login' } },
];
for (const [layout, text] of Object.entries({
  'the JSON of kubectl': JSON.stringify({ apiVersion: 'v1', items, kind: 'List' }, null, 4),
  'an indented List': `apiVersion: v1\nkind: List\nitems:\n${item(SECRET)}${item(ingress('shop'))}`,
  'a comment': SECRET.replace(/^(?=.)/gm, '# ') + ingress('shop'),
  'a document without ---': SECRET + ingress('shop'),
})) {
  test(`a reload loses only the values of a Secret in ${layout}`, async (t) => {
    const page = await openFor(t);
    await paste(page, '#text', text);
    await saved(page, 'login');
    assert.equal(await page.textContent('#notice'), '');
    await reload(page);
    assert.equal(await page.inputValue('#text'), text.replace(/"?hunter2"?/, '"omitted"'));
  });
}

test('the page warns while broken text takes more out of the link', async (t) => {
  const page = await openFor(t);
  await choose(page, 'Kong');
  await paste(page, '#text', SECRET + ingress('shop').replace(/^(?=.)/gm, '    '));
  await saved(page, 'login');
  assert.match(await page.textContent('#notice'), /kong\.yaml:6–26 is left out of the link.*Reloading the page would lose it/);
  await copyLink(page);
  assert.match(await page.textContent('#notice .good'), /kong\.yaml:6–26/);
  await paste(page, '#text', `${SECRET}---\n${ingress('shop')}`);
  await saved(page, 'shop.example\\n');
  assert.equal(await page.textContent('#notice'), '');
});

test('edits outlive a restart of the server', async (t) => {
  mkdirSync('folder', { recursive: true });
  for (const name of ['one', 'two']) writeFileSync(`folder/${name}.yaml`, ingress(name));
  const first = await serveTool(['-f', 'folder']);
  t.after(first.stop);
  const page = await openFor(t, first.url);
  await page.clock.install();
  await paste(page, '#text', ingress('edited'));
  await saved(page, 'edited');
  const link = page.url();
  await first.stop();
  const second = await serveTool(['-f', 'folder', '-port', new URL(link).port]);
  t.after(second.stop);

  await reload(page);
  assert.equal(await page.inputValue('#text'), ingress('edited'));
  assert.match(await page.textContent('#notice'), /does not contain: folder\/two\.yaml\./);
  await flushTimers(page);
  assert.equal(page.url(), link);

  await paste(page, '#text', ingress('later'));
  await saved(page, 'later');
  const { hash } = new URL(page.url());
  await page.goBack();
  await page.waitForSelector('#lines >> text=edited');
  assert.equal(page.url(), link);

  await page.goto(second.url + hash); // as the notice advises
  await settled(page);
  assert.deepEqual(await texts(page, '#files button'), ['folder/one.yaml', 'folder/two.yaml']);
  assert.equal(await page.inputValue('#text'), ingress('later'));
  assert.equal(await page.textContent('#notice'), '');
});

test('a damaged link is not overwritten', async (t) => {
  const link = `${server.url}#v1.AAAA`;
  const page = await openFor(t, link);
  await page.clock.install();
  await reload(page);
  await flushTimers(page);
  assert.equal(page.url(), link);
  await paste(page, '#text', '# mine');
  await saved(page, '# mine');
  await page.goBack();
  await page.waitForSelector('#notice >> text=damaged');
  await flushTimers(page);
  assert.equal(page.url(), link);
});

test('the notice about a damaged link goes when a good one is opened', async (t) => {
  const page = await openFor(t);
  await paste(page, '#text', '# good');
  const good = await copyLink(page);
  await choose(page, 'Kong');
  await page.goto(`${server.url}#v1.AAAA`);
  await page.waitForSelector('#notice >> text=damaged');
  await page.goto(good);
  await page.waitForSelector('#lines >> text=# good');
  assert.equal(await page.textContent('#notice'), '');
});

test('a phone shows that the YAML was copied', async (t) => {
  const page = await openFor(t, server.url, PHONE);
  await click(page, 'role=tab[name="Migrate"]');
  await page.click('text=Copy YAML');
  await page.waitForSelector('#notice >> text=were copied');
  assert.ok(await page.evaluate(() => scrollY > 0));
  assert.ok(await isInView(page, '#notice p'));
});
