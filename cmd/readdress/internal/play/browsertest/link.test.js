import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { test } from 'node:test';
import { deflateSync } from 'node:zlib';
import { decode, encode } from './page/link.js';

const LIMIT = 1 << 20;
const pack = (json) => `#v1.${deflateSync(json).toString('base64url')}`;

test('a link keeps any text', async () => {
  const state = { url: 'h/%zz#ü', files: [{ name: 'a b/ä.yaml', text: '😀\0\t<b>\n---\n- a\n'.repeat(9000) }] };
  const { fragment, redacted } = await encode(state, [], LIMIT);
  assert.match(fragment, /^#v1\.[\w-]+$/);
  assert.equal(redacted, false);
  assert.deepEqual(await decode(fragment, [], LIMIT), { state, missing: [] });
});

test('a link leaves out the values of headers with credentials', async () => {
  for (const name of ['Authorization', 'proxy-authorization', 'Cookie', ' cookie ']) {
    const { fragment, redacted } = await encode({ headers: `X-A: 1\n${name}: a=hunter2; b=c\nX-B: 2`, files: [] }, [], LIMIT);
    assert.equal(redacted, true);
    assert.equal((await decode(fragment, [], LIMIT)).state.headers, `X-A: 1\n${name}: omitted\nX-B: 2`);
  }
});

test('a link leaves out the password of the URL, and nothing else of it', async () => {
  for (const form of [
    'https://me:PASSWORD@h:8443/a@b?c=d:e@f', ' me:PASSWORD@h/', '//me:PASSWORD@h', 'HTTP:/me@work:PASSWORD@h', 'https//:PASSWORD@[::1]/',
  ]) {
    for (const password of ['hunter2', '1234', 'a@b', 'a:b', 'a/b#c?d', 'a/b@c']) {
      const { fragment, redacted } = await encode({ url: form.replace('PASSWORD', password), files: [] }, [], LIMIT);
      assert.equal(redacted, true);
      assert.equal((await decode(fragment, [], LIMIT)).state.url, form.replace('PASSWORD', 'omitted'));
    }
  }
  for (const form of [
    'https://me:PASSWORD@shop.example/a@b.example', 'curl "https://me:PASSWORD@shop.example"', 'https://https://me:PASSWORD@a.example',
    'https://me:PASSWORD@localhost:8080/?email=a@b.example',
  ]) {
    for (const password of ['hunter2', '2024#pw', 'p@ss#1', 'p@ss.word:1', 'hun://ter2']) {
      const { fragment } = await encode({ url: form.replace('PASSWORD', password), files: [] }, [], LIMIT);
      assert.equal((await decode(fragment, [], LIMIT)).state.url, form.replace('PASSWORD', 'omitted'));
    }
  }
  assert.equal((await encode({ url: 'https://me:hunter2', files: [] }, [], LIMIT)).redacted, true, 'before the @ is typed');
  for (const url of [
    'https:', 'https://h:', 'h:80/a@b', 'http://me@h:80/a@b', 'http://[::1]:80/a@b', 'me@[::1]/', 'h/a:b@c', 'h?a=http://b:c@d', '/a:b',
    'shop.example:8080/users/me@b.example', 'http://localhost:8080/me@b.example', 'web:80/@scope.js', '"http://web:80"',
    'http://web:80/img/logo@2x.png', 'http://web:8080/?email=bob@mail.example', 'shop.example/go/https://a.example:x/b', 'web:80#/a@b',
  ]) {
    assert.equal((await encode({ url, files: [] }, [], LIMIT)).redacted, false, url);
  }
});

// Commit 3831f50 made this link. It stands for those that people have shared, so never change it.
test('a stored link opens', async () => {
  const fragment = '#v1.eJw9yj0KgCAYgOG7vLPY7lXEQcKo-FTwBwrxZm1drK1nfga9CIZ9eR8U2yGhYuwg-RgwlC6h6rPmhKKFq2Gwjqn-IXn1om8fhenmBzvwGuU';
  const local = { name: 'local.yaml', text: 'a: b' };
  const rules = { name: 'rules.json', text: '[]' };
  assert.deepEqual(await decode(fragment, [local], LIMIT), { state: { url: 'h/ü', files: [rules, local] }, missing: [] });
  assert.deepEqual(await decode(fragment, [], LIMIT), { state: { url: 'h/ü', files: [rules] }, missing: [local.name] });
});

test('bad links are refused', async () => {
  const shapes = ['null', '{}', '{"files": [null]}', '{"files": [{"name": 1}]}', '{"files": [], "url": {}}'];
  for (const fragment of ['#top', '#v1.', '#v1.%%', pack('{"files": []}').slice(0, -9), ...shapes.map(pack)]) {
    await assert.rejects(decode(fragment, [], LIMIT), /damaged/, fragment);
  }
});

test('no link is made that could not be opened', async () => {
  for (const text of ['a'.repeat(LIMIT), randomBytes(LIMIT / 2).toString('base64')]) {
    await assert.rejects(encode({ files: [{ name: 'a', text }] }, [], LIMIT), /too large/);
  }
});
