import assert from 'node:assert/strict';
import { test } from 'node:test';
import { generateFile, generator, SECRET_VALUE } from './manifests.js';
import { withoutSecrets } from './page/secrets.js';

const GATEWAY = 'apiVersion: gateway.networking.k8s.io/v1\nkind: Gateway\nspec:\n  certificateRefs: [{kind: Secret, name: a}]\n';
const PEM = '-----BEGIN PRIVATE KEY-----\nhunter2\nhunter2\n-----END PRIVATE KEY-----\n';
const lineCount = (text) => text.split('\n').length;

test('no generated file shows a value of a Secret, or loses another object without a doubt', () => {
  const random = generator();
  for (let i = 0; i < 4000; i++) {
    const { text, kept, layout, slip } = generateFile(random);
    const safe = withoutSecrets(text);
    const message = `READDRESS_SEED=${process.env.READDRESS_SEED ?? 0}, ${layout} with ${slip}:\n${text}\nbecame\n${safe.text}`;
    assert.doesNotMatch(safe.text, SECRET_VALUE, message);
    assert.equal(lineCount(safe.text), lineCount(text), message);
    const mayLoseMore = slip === 'Backspace anywhere' && safe.doubts.length > 0;
    for (const part of mayLoseMore ? [] : kept) assert.ok(safe.text.includes(part), message);
    if (slip !== 'no slip') continue;
    assert.deepEqual(withoutSecrets(safe.text), { text: safe.text, doubts: [] }, message);
    assert.deepEqual(safe.doubts, [], message);
    if (layout.startsWith('JSON')) assert.doesNotThrow(() => JSON.parse(safe.text), message);
  }
});

test('values and private keys are left out, and the objects beside them stay', () => {
  for (const secret of [
    'stringData: {a: hunter2}\n"kind" : \'Secret\' # note\n',
    'kind:\n  !!str Secret\ndata: {a: hunter2\n',
    'kind: SecretList\nitems:\n- data: {a: hunter2}\n',
    'kind: Secret\nvalues:\n  a: hunter2\n',
    'kind: Secret\nmetadata:\n  name: a\n  password: hunter2\n',
    'kind: Secretdata:\n  a: hunter2\n',
    'data:\na: hunter2\n',
    'data: hunter2\n',
    'data: &values\n  ? a\n  : !hunter2\n',
    'data: # hunter2\n# hunter2\n  a: b # hunter2\n  # c: hunter2\n#  d: hunter2\n',
    'stringData:\n  a: "hunter2\n    hunter2"\n  b: |\nhunter2\n',
    'kind: List\nitems:\n- kind: Secret\n  stringData:\n    a: |\nhunter2\nb: hunter2\n',
    'kind: List\nitems:\n- kind: Secret\n  data:\na: hunter2\n    b: hunter2\n',
    'kind: Secret\nstringData:\n  a: |\n    !hunter2\n  b: |\n    - &hunter2\n',
    'kind: Secret\nstringData:\n  a: &k |\n    - &hunter2\n',
    'objects:\n- kind: Secret\n  data: hunter2\n',
    'kind: Secret\n# echo -n hunter2 | base64\ndata:\n  a: b\n',
    '{"kind":"Secret","metadata":{"name":"a"},"data":{"a"\n: "hunter2"}}\n',
    '{"kind":"Secret","metadata":{"name":"a"},"data":{"pass\nword": "hunter2"}}\n',
    'kind: ConfigMap\nstringData:\n  a: hunter2\n',
    'kind: ConfigMap\nmetadata: {name: a}\ndata: {a: hunter2}\nkind: Secret\n',
    'apiVersion: v1\ndata: {a: hunter2}\nkind: ConfigMap\napiVersion: v1\ndata: {}\n',
    '# kind: ConfigMap\nmetadata: {labels: {kind: ConfigMap}}\ndata: {a: hunter2}\n',
    'kind: ConfigMap\ndata:\n  a: |\n    kind: Secret\n    data:\n      b: hunter2\n',
    'kind: ConfigMap\ndata:\n  a: "kind: Secret\\ndata:\\n  b: hunter2"\n',
    'kind: Secret\nmetadata:\n  annotations:\n    a: \'{"b": "c d\n      e", "data": {"f": "g\n      hunter2"}}\'\n',
    '{\n"data":\n{\n"a":\n"hunter2",\n"b": "hunter2"\n}\n}\n',
    '\ufeffkind: secret\r\ndata:\r\n\ta: hunter2\r\n',
    'kind: ConfigMap\ndata:\n  a: |\n    -----BEGIN PRIVATE KEY-----\n    hunter2\n',
    'a: |\n  -----BEGIN RSA PRIVATE KEY-----\n  Proc-Type: 4,ENCRYPTED\n  DEK-Info: hunter2\n\n  hunter2\n',
    'a: |\n  hunter2\n  -----END PRIVATE KEY-----\n',
    `a: ${JSON.stringify(PEM)}\n`,
    PEM,
    PEM.replace(/^(?=.)/gm, '# '),
  ]) {
    for (const separator of ['---\n', '']) {
      const text = `${GATEWAY}---\n${secret}${separator}${GATEWAY}`;
      const safe = withoutSecrets(text).text;
      assert.doesNotMatch(safe, /hunter2/);
      assert.ok(safe.startsWith(`${GATEWAY}---\n`) && safe.endsWith(`\n${separator}${GATEWAY}`), safe);
      assert.equal(lineCount(safe), lineCount(text));
    }
  }
});

test('a Secret keeps all but its values', () => {
  const text = 'kind: Secret\nmetadata: {name: a}\ndata:\n  a: |\n    b\n  c: d\n# The shop follows.\ntype: Opaque\n';
  const safe = 'kind: Secret\nmetadata: {name: a}\ndata:\n  a: "omitted"\n\n  c: "omitted"\n# The shop follows.\ntype: Opaque\n';
  assert.deepEqual(withoutSecrets(text), { text: safe, doubts: [] });
});

test('a block scalar goes with its last line, so that the file stays valid', () => {
  const text = 'kind: Secret\nstringData:\n  a: |\n    db {\n      b;\n    }\ntype: Opaque\n';
  assert.deepEqual(withoutSecrets(text), { text: 'kind: Secret\nstringData:\n  a: "omitted"\n\n\n\ntype: Opaque\n', doubts: [] });
});

test('an indented document behind a Secret stays', () => {
  const other = '---\n  data:\n    a: b\n  kind: ConfigMap\n';
  assert.deepEqual(withoutSecrets(`kind: Secret\ndata:\n  a: b\n${other}`), { text: `kind: Secret\ndata:\n  a: "omitted"\n${other}`, doubts: [] });
});

test('text without a Secret stays as it is', () => {
  for (const text of [
    'data: {a: b}\n"kind": \'ConfigMap\' # the options\n',
    '# kind: ConfigMap\n# data:\n#   a: b\n',
    '# Data\n# center\n\n# kind: Secret is what the next line needs\n# to be read at all.\nkind: Ingress\n',
    'kind: ReferenceGrant\nspec:\n  to:\n  - group: ""\n    kind: Secret\n    name: a\n',
    '[{"action": {"setQuery": {"data": "a"}}}]',
    'kind: ConfigMap\ndata:\n  kind: a\n  data: b\n  c: d\n',
    '- {url: /, backends: {data: 70, metadata: 20, web: 10}}\n',
    '- {path: /data, upstream: "data:80"}\n',
  ]) {
    assert.deepEqual(withoutSecrets(text), { text, doubts: [] });
  }
});

test('the lines are named where more than the values of a Secret may be gone', () => {
  for (const [text, first, last] of [
    ['kind: ConfigMa\ndata:\n  a: b\n  c: d\n', 3, 4],
    ['kind: Secret\ndata:\n  a: b\n    kind: Ingress\n    spec: {}\n', 3, 5],
    ['kind: Secret\ndata: {a: b,\nkind: Ingress\n', 2, 3],
    ['kind: Secret\n# namespace: prod\ndata:\n  a: b\n', 2, 2],
    ['kind: Secret\nmetadata:\n  annotations:\n    note: "Customer data: keep"\n', 4, 4],
    ['a: |\n  -----BEGIN PRIVATE KEY-----\n  b\n  return 403;\nc: d\n', 2, 4],
  ]) {
    assert.deepEqual(withoutSecrets(text).doubts, [{ first, last }], text);
  }
});

test('deep and repetitive text is read to its end', () => {
  for (const piece of ['[', '{"data":', '- ', '# ', '"', "',", ' ', 'a: "\n ', 'data:\n', '&a ', '#\n}\n', 'PRIVATE KEY-----\n']) {
    assert.doesNotMatch(withoutSecrets(`${piece.repeat(30_000)}\n---\ndata: {a: hunter2}\n`).text, /hunter2/);
  }
});
