import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { test } from 'node:test';
import { deflateSync } from 'node:zlib';
import { decode, encode, withoutSecrets } from './page/link.js';

const LIMIT = 1 << 20;
const pack = (json) => `#v1.${deflateSync(json).toString('base64url')}`;

test('a link keeps any text', async () => {
  const state = { url: 'h/%zz#ü', files: [{ name: 'a b/ä.yaml', text: '😀\0\t<b>\n---\n- a\n'.repeat(9000) }] };
  const { fragment, redacted } = await encode(state, [], LIMIT);
  assert.match(fragment, /^#v1\.[\w-]+$/);
  assert.equal(redacted, false);
  assert.deepEqual(await decode(fragment, [], LIMIT), state);
});

test('a link leaves out the values of headers with credentials', async () => {
  for (const name of ['Authorization', 'proxy-authorization', 'Cookie', ' cookie ']) {
    const { fragment, redacted } = await encode({ headers: `X-A: 1\n${name}: a=hunter2; b=c\nX-B: 2`, files: [] }, [], LIMIT);
    assert.equal(redacted, true);
    assert.equal((await decode(fragment, [], LIMIT)).headers, `X-A: 1\n${name}: omitted\nX-B: 2`);
  }
});

// Commit 3831f50 made this link. It stands for those that people have shared, so never change it.
test('a stored link opens', async () => {
  const fragment = '#v1.eJw9yj0KgCAYgOG7vLPY7lXEQcKo-FTwBwrxZm1drK1nfga9CIZ9eR8U2yGhYuwg-RgwlC6h6rPmhKKFq2Gwjqn-IXn1om8fhenmBzvwGuU';
  const local = { name: 'local.yaml', text: 'a: b' };
  assert.deepEqual(await decode(fragment, [local], LIMIT), { url: 'h/ü', files: [{ name: 'rules.json', text: '[]' }, local] });
});

test('bad links are refused', async () => {
  const shapes = ['null', '{}', '{"files": [null]}', '{"files": [{"name": 1}]}', '{"files": [], "url": {}}'];
  for (const fragment of ['#top', '#v1.', '#v1.%%', pack('{"files": []}').slice(0, -9), ...shapes.map(pack)]) {
    await assert.rejects(decode(fragment, [], LIMIT), /damaged/, fragment);
  }
  await assert.rejects(decode(pack('{"files": [{"name": "a"}]}'), [], LIMIT), /local file a/);
});

test('no link is made that could not be opened', async () => {
  for (const text of ['a'.repeat(LIMIT), randomBytes(LIMIT / 2).toString('base64')]) {
    await assert.rejects(encode({ files: [{ name: 'a', text }] }, [], LIMIT), /too large/);
  }
});

test('Secrets are blanked, and other lines stay in place', () => {
  const kept = 'kind: Gateway\ncertificateRefs: [{kind: Secret, name: a}]\n';
  for (const secret of [
    'kind: Secret\ndata:\n  a: hunter2\n',
    'stringData: {a: hunter2}\n"kind" : \'Secret\' # note\n',
    'kind:\n  !!str Secret\ndata: {a: hunter2\n',
    'kind: Secret\nstringData:\n  a: |\n    ---\n    hunter2\n',
    '{"kind": "List", "items": [{"kind": "Secret", "data": {"a": "hunter2"}}]}\n',
    'kind: SecretList\nitems:\n- data: {a: hunter2}\n',
    'apiVersion: v1\nkind: Secret\ndat:\n  a: hunter2\n',
    'kind: ConfigMap\ndata:\n  a: |\n    -----BEGIN PRIVATE KEY-----\n    hunter2\n',
  ]) {
    const text = `${kept}---\n${secret}---\n${kept}`;
    const safe = withoutSecrets(text);
    assert.doesNotMatch(safe, /hunter2/);
    assert.ok(safe.startsWith(`${kept}---\n`) && safe.endsWith(`\n---\n${kept}`), safe);
    assert.equal(safe.split('\n').length, text.split('\n').length);
  }
  assert.equal(withoutSecrets('items:\n- kind: Ingress\n- data: {a: b}\n  kind: Secret\nkind: List\n'),
    'items:\n- kind: Ingress\n# A Secret was left out.\n\nkind: List\n');
});
