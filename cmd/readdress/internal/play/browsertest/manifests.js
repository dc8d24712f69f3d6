// Generates files in which Secrets stand beside other objects, in many layouts and with slips.

/** Returns a function that gives a whole number below its argument. READDRESS_SEED changes the sequence. */
export function generator() {
  let state = Number(process.env.READDRESS_SEED ?? 0) % 2 ** 31;
  return (limit) => {
    state = (Math.imul(state, 1664525) + 1013904223) >>> 0;
    return Math.floor(state / 2 ** 32 * limit);
  };
}

/** Every value of a generated Secret matches this, even after it has lost a letter. */
export const SECRET_VALUE = /zq/;

const pick = (random, choices) => choices[random(choices.length)];
const indent = (text, prefix) => text.replace(/^(?=.)/gm, prefix);
const sorted = (object) => Object.fromEntries(Object.entries(object).sort(([a], [b]) => a.localeCompare(b)));

function secret(random) {
  const values = [
    'zqzq', 'zqzq==', 'zqzq: zqzq #zqzq', '{zqzq, "zqzq"]', 'admin:zqzq\n---\n# zqzq\nzqzq\n', '&zqzq', '{"a": "zqzq"}\n',
    '!zqzq\n', 'db {\n  zqzq;\n}\n',
  ];
  const data = Object.fromEntries(['password', 'tls.key', 'auth'].slice(random(3)).map((key) => [key, pick(random, values)]));
  const object = { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'login' }, type: 'Opaque', [pick(random, ['data', 'stringData'])]: data };
  if (random(4) === 0) object.metadata.annotations = { 'kubectl.kubernetes.io/last-applied-configuration': `${JSON.stringify(sorted(object))}\n` };
  return random(2) ? sorted(object) : object;
}

function ingress(random) {
  const snippet = pick(random, ['return 200 \'{"data": {"a": 1}}\';\n', 'if ($a) {\n  return 403;\n}\n', 'a']);
  const path = { path: '/a(/|$)(.*)', backend: { service: { name: 'shop' } } };
  return {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'Ingress',
    metadata: { name: 'shop', labels: { kind: 'web', data: 'public' }, annotations: { 'nginx.ingress.kubernetes.io/server-snippet': snippet } },
    spec: { tls: [{ secretName: 'login' }], rules: [{ host: 'shop.example', http: { paths: [path] } }] },
  };
}

function configMap() {
  return { apiVersion: 'v1', data: { 'use-gzip': 'on', mesh: 'data:\n  a: b\n' }, kind: 'ConfigMap', metadata: { name: 'options' } };
}

function yaml(object) {
  return Object.entries(object).map(([key, value]) => {
    if (Array.isArray(value)) return `${key}:\n${value.map((item) => asItem(yaml(item))).join('')}`;
    if (typeof value === 'object') return `${key}:\n${indent(yaml(value), '  ')}`;
    if (value.endsWith('\n')) return `${key}: |\n${indent(value, '  ')}`;
    return `${key}: ${/^[\w./=-]+$/.test(value) ? value : JSON.stringify(value)}\n`;
  }).join('');
}

function asItem(text) {
  return `- ${indent(text, '  ').slice(2)}`;
}

/** Each layout writes an object, and says what stands before, between and after the objects. */
const LAYOUTS = {
  'documents': { write: yaml, frame: ['', '---\n', ''] },
  'documents without ---': { write: yaml, frame: ['', '', ''] },
  'commented Secrets': { write: (object) => indent(yaml(object), object.kind === 'Secret' ? '# ' : ''), frame: ['', '', ''] },
  'a List': { write: (object) => asItem(yaml(object)), frame: ['apiVersion: v1\nitems:\n', '', 'kind: List\n'] },
  'an indented List': { write: (object) => indent(asItem(yaml(object)), '  '), frame: ['kind: List\nitems:\n', '', ''] },
  'JSON': { write: (object) => indent(JSON.stringify(object, null, 4), '        '), frame: ['{\n    "items": [\n', ',\n', '\n    ],\n    "kind": "List"\n}\n'] },
  'JSON on one line': { write: JSON.stringify, frame: ['{"kind":"List","items":[', ',', ']}'] },
};

/** Each slip changes the text of one Secret. */
const SLIPS = {
  'no slip': (text) => text,
  'a small letter': (text) => text.replaceAll('Secret', 'secret'),
  'a capital': (text) => text.replaceAll('kind', 'Kind'),
  'no colon': (text) => text.replace(/(kind"?):/, '$1 '),
  'no kind': (text) => text.replace(/^[ #]*"?kind"?: .*\n|"kind":"Secret",/m, ''),
  'Backspace in the kind': (text, random) => backspace(text, text.indexOf('kind') - 1 + random(14)),
  'Backspace anywhere': (text, random) => backspace(text, random(text.length - 1)), // the last line break belongs to the next object
};

function backspace(text, at) {
  return text.slice(0, at) + text.slice(at + 1);
}

/** Returns a file, the texts of its objects that are no Secrets, and the names of its layout and its slip. */
export function generateFile(random) {
  const layout = pick(random, Object.keys(LAYOUTS));
  const slip = pick(random, Object.keys(SLIPS));
  const { write, frame: [before, between, after] } = LAYOUTS[layout];
  const others = () => Array.from({ length: random(3) }, () => write(pick(random, [ingress, ingress, configMap, secret])(random)));
  const parts = [...others(), SLIPS[slip](write(secret(random)), random), ...others()];
  const kept = parts.filter((part) => !SECRET_VALUE.test(part));
  return { text: before + parts.join(between) + after, kept, layout, slip };
}
