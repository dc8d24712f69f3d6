import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { after, afterEach, before, describe, test } from 'node:test';
import { deflateSync, gunzipSync } from 'node:zlib';
import { choose, click, copyLink, FORMS, ingress, launch, open, paste, serveStatic, serveTool, settled, texts, TOOL, unpack } from './harness.js';

const { examples, maxQuery } = JSON.parse(readFileSync('static/setup.json'));
mkdirSync('files', { recursive: true });
for (const { name, text } of examples.flatMap(({ state }) => state.files)) writeFileSync(`files/${name}`, text);

const tool = (args, input) => spawnSync(TOOL, args, { cwd: 'files', input, encoding: 'utf8' });
const selection = (page) => page.$eval('#text', (area) => area.value.slice(area.selectionStart, area.selectionEnd));
const place = (at) => `${at.file}:${at.line}`;

async function assertSteps(page, steps) {
  const changes = steps.filter((step) => step.before !== step.after);
  assert.deepEqual(await texts(page, '.action'), steps.map((step) => step.action));
  assert.deepEqual(await texts(page, '.row .before'), changes.map((step) => step.before));
  assert.deepEqual(await texts(page, '.row .after'), changes.map((step) => step.after));
}

/** Compares the page with batch, since explain takes no rules. */
async function assertRules(page, { files, url }) {
  const { rewrite } = JSON.parse(tool(['batch'], JSON.stringify({ url, rules: JSON.parse(files[0].text) })).stdout);
  assert.deepEqual(await texts(page, '.outcome code'), [rewrite.url]);
  await assertSteps(page, rewrite.steps);
}

/** Compares the page with lint -json and explain -json. */
async function assertManifests(page, { files: [file, mesh], url, mode = 'strict', method = 'GET', headers, clientNamespace = '' }) {
  const input = ['-json', '-mode', mode, '-f', file.name, '-visibility', mesh?.name ?? ''];
  const problems = JSON.parse(tool(['lint', ...input]).stdout);
  const details = problems.map((d) => d.detail);
  assert.deepEqual((await texts(page, '#problems .detail')).sort(), details.sort());
  assert.deepEqual((await texts(page, '#problems .place')).sort(), problems.map(place).sort());

  const x = JSON.parse(tool(['explain', ...input, '-X', method, ...(headers ? ['-H', headers] : []), '-client-namespace', clientNamespace, url]).stdout);
  const titles = await texts(page, '.outcome strong');
  if (mesh) {
    assert.deepEqual(titles, x.visibility.map((v) => `${v.host} is ${v.visible ? 'visible to' : 'hidden from'} namespace ${v.client}`));
    return;
  }
  const { backends = [] } = x;
  const losers = x.lookups.flatMap((lookup) => lookup.candidates).filter(({ code }) => code !== 'chosen');
  const routes = [x.route ?? [], losers].flat();
  const steps = [x, x.redirect, ...backends].flatMap((part) => part?.steps ?? []);
  assert.ok(titles[0].includes(x.status ?? x.picked ?? `${backends.length} backends`), titles[0]);
  assert.deepEqual(await texts(page, '.outcome code'), [...new Set([x.location, ...backends.map((b) => b.forwarded)])].filter(Boolean));
  assert.deepEqual(await texts(page, '.pattern'), routes.map((route) => route.pattern));
  assert.deepEqual(await texts(page, '#result .place'), [...routes, ...steps].map(({ at }) => place(at)));
  assert.deepEqual(await texts(page, '.backend'), backends.map((b) => b.name));
  assert.deepEqual(await texts(page, '.percent'), backends.map((b) => `${b.percent}%`));
  const widths = await page.$$eval('.shares span', (parts) => parts.map((part) => 100 * part.offsetWidth / part.parentNode.offsetWidth));
  backends.forEach((b, i) => assert.ok(Math.abs(widths[i] - b.percent) < 1, `${b.name} has ${widths[i]}% of the bar`));
  await assertSteps(page, steps);
}

const browser = await launch();
after(() => browser.close());

for (const [form, serve] of Object.entries(FORMS)) {
  describe(`the ${form} page`, () => {
    let server;
    let page;
    before(async () => {
      server = await serve();
      page = await open(browser, server.url);
    });
    after(() => Promise.all([server.stop(), page?.close()]));
    afterEach(() => {
      assert.deepEqual(page.log.errors.splice(0), []);
      for (const request of page.log.requests.splice(0)) {
        assert.ok(request.url().startsWith(server.url), request.url());
        if (form === 'static') assert.equal(request.method() + new URL(request.url()).search, 'GET');
      }
    });

    for (const { title, state } of examples) {
      test(`agrees with the tool: ${title}`, async () => {
        await choose(page, title);
        await (state.files[0].name.endsWith('.json') ? assertRules : assertManifests)(page, state);
      });
    }

    test('highlights what a step changed, and goes to its line', async () => {
      await choose(page, 'Rules without Kubernetes');
      assert.deepEqual(await texts(page, 'del'), ['/api', 'shop.example']);
      assert.deepEqual(await texts(page, 'ins'), ['/v2', 'cart.internal']);
      await page.click('.action >> nth=1');
      assert.equal(await selection(page), '{"action": {"addPathPrefix": "/v2"}},');
    });

    test('never shows a stale answer', async () => {
      await choose(page, 'Kong');
      const shown = await page.evaluateHandle(() => {
        const seen = [];
        const result = document.getElementById('result');
        new MutationObserver(() => seen.push(result.querySelector('code').textContent)).observe(result, { childList: true });
        const { url } = document.forms.fields;
        for (const letter of 'abc') {
          url.value += letter;
          url.dispatchEvent(new Event('input'));
        }
        return seen;
      });
      await settled(page);
      assert.deepEqual(await shown.jsonValue(), ['http://shop.example/cartabc']);
      await page.reload(); // ends the observer
      await settled(page);
    });

    test('migrates as convert does', async (t) => {
      await choose(page, 'HAProxy Technologies');
      await click(page, 'role=tab[name="Migrate"]');
      t.after(() => click(page, 'role=tab[name="Trace"]'));
      const { stdout, stderr } = tool(['convert', '-to', 'httproute', 'haproxy.yaml']);
      assert.equal(await page.textContent('pre'), stdout);
      await click(page, '[aria-label=Differences] button');
      assert.ok(stderr.includes(` ${await page.inputValue('[name=url]')} differs`), stderr);
      const [today, migrated] = await texts(page, '.pair .outcome');
      assert.notEqual(today, migrated);
    });

    test('lists a finding once, although its path has three routes', async (t) => {
      await choose(page, 'Rewrite with a canary');
      await click(page, 'role=tab[name="Migrate"]');
      t.after(() => click(page, 'role=tab[name="Trace"]'));
      assert.deepEqual(await texts(page, '[aria-label=Findings] .detail'), ['a request for the prefix itself becomes /v2 instead of /v2/']);
    });

    test('points to a slip above the line of a syntax error, as the tool does', async () => {
      await choose(page, 'Kong');
      for (const [right, wrong, advice] of [
        ['  name: shop', '  name shop', 'write a colon after the key on the line above'],
        ['- host:', '-host:', 'write a space after the dash on the line above'],
        ['  name: shop', 'name: shop', 'indented more than the one on the line above'],
      ]) {
        const text = ingress('shop').replace(right, wrong);
        await paste(page, '#text', text);
        const [detail] = await texts(page, '#problems .detail');
        assert.ok(detail.includes(advice), detail);
        assert.ok(tool(['lint', '-f', '-'], text).stderr.includes(detail));
      }
    });

    test('names a mistyped pathType as it is written', async () => {
      await choose(page, 'Kong');
      await paste(page, '#text', ingress('shop').replace('Specific', 'Specfic'));
      const problems = await page.textContent('#problems');
      assert.match(problems, /did you mean ImplementationSpecific\?/);
      assert.doesNotMatch(problems, /Prefix/);
    });

    test('keeps bad and oversized text, with a message', async () => {
      await choose(page, 'A misspelled annotation');
      assert.deepEqual(await texts(page, '.line.warning .number'), ['8']);
      const broken = 'kind: Ingress\nmetadata:\n\tname: a\n';
      await paste(page, '#text', broken);
      assert.deepEqual(await texts(page, '.line.error .number'), ['3']);
      assert.equal(await page.inputValue('#text'), broken);
      const large = `# ${'x'.repeat(1021)}\n`.repeat(maxQuery / 1024);
      await paste(page, '#text', large);
      assert.match(await page.textContent('.outcome'), /larger than 4 MiB/);
      await page.waitForSelector('text=too large for a link');
      assert.equal(await page.$eval('#text', (area) => area.value.length), large.length);
    });

    test('pages through many problems, which do not cover the caret', async () => {
      await choose(page, 'Kong');
      await page.focus('#text');
      const manifests = Array.from({ length: 30 }, (_, i) => ingress(`app${i}`)).join('---\n');
      await paste(page, '#text', manifests.replaceAll('annotations:', '$&\n    nginx.ingress.kubernetes.io/typo: a') + '# caret');
      await page.waitForSelector('#lines >> text=# caret');
      await page.click('#problems >> text=Show more (5 left)');
      await paste(page, '[name=url]', 'shop.example/app7');
      assert.equal(await page.locator('#problems .detail').count(), 30);
    });

    test('names a dropped Ingress beside the answer', async () => {
      await choose(page, 'Kong');
      await paste(page, '#text', `${ingress('api').replace('"true"', 'true')}---\n${ingress('web')}`);
      await paste(page, '[name=url]', 'shop.example/api');
      assert.deepEqual(await texts(page, '.dropped'), ['Ingress default/api']);
      await paste(page, '[name=url]', 'shop.example/web');
      assert.deepEqual(await texts(page, '.dropped'), []);
    });

    test('shows markup as text', async () => {
      const markup = '<b>bold</b>';
      await choose(page, 'Kong');
      await paste(page, '#text', ingress('api').replace('"true"', markup));
      await paste(page, '[name=headers]', markup);
      for (const part of ['#lines', '#problems', '#result']) assert.ok((await page.textContent(part)).includes(markup), part);
      assert.equal(await page.locator('b').count(), 0);
      await assert.rejects(page.evaluate(() => new DOMParser().parseFromString('', 'text/html')), /TrustedHTML/);
    });

    test('enforces guards on request, also through a link', async () => {
      await choose(page, 'An allow list that nobody enforces');
      assert.match(await page.textContent('.outcome'), /500/);
      await page.click('#toggle-options');
      await page.selectOption('[name=enforce]', 'on');
      await page.waitForURL(await copyLink(page));
      await page.reload();
      await settled(page);
      assert.ok(await page.isVisible('[name=enforce]'));
      assert.doesNotMatch(await page.textContent('.outcome'), /500/);
      assert.match(await page.textContent('#result'), /\(enforced\)/);
    });

    test('shares its state without credentials', async () => {
      await choose(page, 'A capture doubles the slash');
      await paste(page, '#text', `kind: Secret\nmetadata: {name: a}\nstringData: {a: hunter2}\n---\n${ingress('api')}`);
      await paste(page, '[name=headers]', 'Authorization: Bearer hunter2');
      const shown = await page.textContent('#result');
      const link = await copyLink(page);
      assert.doesNotMatch(unpack(link), /hunter2/);
      await page.waitForURL(link);
      await page.reload();
      await settled(page);
      assert.equal(await page.textContent('#result'), shown);
      assert.equal(await page.inputValue('[name=mode]'), 'compat');
    });

    test('keeps the text after a bad link, and brings it back after an example', async () => {
      await paste(page, '#text', '# mine');
      const huge = deflateSync(Buffer.alloc(16 * maxQuery, ' ')).toString('base64url');
      for (const [data, message] of [['AAAA', 'damaged'], [huge, 'expands to more than']]) {
        await page.goto(`${server.url}#v1.${data}`);
        await page.waitForSelector(`#notice >> text=${message}`);
        assert.equal(await page.inputValue('#text'), '# mine');
      }
      await choose(page, 'Kong');
      await page.goBack();
      await page.waitForSelector('#lines >> text=# mine');
    });

    test('works with the keyboard alone', async () => {
      const tabTo = async (selector) => {
        for (let stops = 0; !await page.locator(`${selector}:focus`).count(); stops++) {
          assert.ok(stops < 30, `Tab does not reach ${selector}`);
          await page.keyboard.press('Tab');
        }
      };
      await choose(page, 'Rewrite with a canary');
      await page.focus('#examples');
      await tabTo('[name=headers]');
      await page.keyboard.type('X-Canary: always');
      await settled(page);
      assert.deepEqual(await texts(page, '.backend'), ['default/api-next:80']);
      await tabTo('[aria-label=Steps] button');
      await page.keyboard.press('Enter');
      assert.match(await selection(page), /rewrite-target/);
      for (const key of ['End', 'Enter', '#']) await page.keyboard.press(key);
      assert.match(await page.inputValue('#text'), /\$2\n {4}#\n/);
      await tabTo('#views button');
      await page.keyboard.press('ArrowRight');
      await page.waitForSelector('text=Copy YAML');
      await page.keyboard.press('ArrowLeft');
      await page.waitForSelector('.shares');
    });

    test('follows the colour scheme and fits a narrow screen', async () => {
      const background = () => page.evaluate(() => getComputedStyle(document.body).backgroundColor);
      const light = await background();
      await page.emulateMedia({ colorScheme: 'dark' });
      assert.notEqual(await background(), light);
      await page.setViewportSize({ width: 320, height: 640 });
      await choose(page, 'use-regex affects the whole host');
      assert.deepEqual(await page.$$eval('html, #panel', (all) => all.map((e) => e.scrollWidth)), [320, 320]);
    });
  });
}

test('readdress play loads files and flags', async (t) => {
  writeFileSync('files/one.yaml', ingress('one'));
  writeFileSync('files/two.yaml', '# ü\r\n'.repeat(200) + ingress('two').replace('Name: nginx', 'Name: internal'));
  const server = await serveTool(['-f', 'one.yaml', '-f', 'two.yaml', '-class', 'internal=nginx'], 'files');
  t.after(server.stop);
  const page = await open(browser, server.url);
  assert.deepEqual(await texts(page, '#files button'), ['one.yaml', 'two.yaml']);
  await click(page, '.request >> text=/\\/two/');
  await page.click('text=two.yaml:207');
  assert.match(await selection(page), /rewrite-target/);
  await page.waitForSelector('.number >> text=207');

  await page.waitForURL(/#v1/);
  assert.doesNotMatch(unpack(page.url()), /Ingress/, 'unedited files stay out of the history');
  await page.reload();
  await settled(page);
  const link = await copyLink(page);
  assert.equal(new URL(link).search, '', 'the key is not shared');
  assert.match(unpack(link), /name: one.*name: two/);

  await click(page, '#close-file');
  await click(page, '#add-file');
  assert.deepEqual(await texts(page, '#files button'), ['two.yaml', 'file-1']);
  assert.equal(await server.stop(), 0);
  await paste(page, '#text', '# mine');
  assert.match(await page.textContent('.outcome'), /still running/);
  assert.deepEqual(page.log.errors, []);
});

test('the documentation gives the size of the engine', () => {
  const documented = Number(/about ([\d.]+) MB/.exec(readFileSync('doc.go', 'utf8'))[1]);
  const size = readFileSync('static/engine.wasm.gz').length / 1e6;
  assert.ok(Math.abs(size - documented) < size / 10, `write ${size.toFixed(1)} MB in cmd/readdress/doc.go`);
});

test('the static page recovers from a failed download, and accepts an unpacked engine', async (t) => {
  const server = await serveStatic();
  t.after(server.stop);
  const engine = server.files.get('/play/engine.wasm.gz');
  server.files.delete('/play/engine.wasm.gz');
  const page = await open(browser, server.url);
  assert.match(await page.textContent('.outcome'), /status 404/);
  server.files.set('/play/engine.wasm.gz', gunzipSync(engine));
  await choose(page, 'Kong');
  assert.match(await page.textContent('.outcome'), /Forwarded/);
});
