// Connects the controls, the engine, the views and the address bar.

import { byId, count, el, fill, list, messageOf, onAction, outcome, problemRow, tabs, update } from './dom.js';
import { Editor } from './editor.js';
import { connect } from './engine.js';
import { decode, encode } from './link.js';
import { migrateView } from './migrate.js';
import { notify, withdraw } from './notices.js';
import { traceView } from './trace.js';

const SAVE_DELAY = 350; // in milliseconds; Safari limits how often the URL may change
const MAX_NAMED = 10; // how many files or lines a notice lists
const VIEWS = ['trace', 'migrate'];

const form = /** @type {HTMLFormElement} */ (byId('fields'));
const controls = /** @type {(HTMLInputElement | HTMLSelectElement)[]} */ ([...form.elements]);
const menu = /** @type {HTMLSelectElement} */ (byId('examples'));
const result = byId('result');

/** @type {Setup} */
const setup = await fetchJSON('setup.json');
const localFiles = await fetchLocalFiles();
const ask = connect(setup, render);
const editor = new Editor(() => {
  menu.value = '';
  changed();
});

/** @type {Map<number, Visit>} By history entry, so that Back also restores what a link leaves out. */
const visited = new Map();
/** @type {string[]} The local files that the link names, but the page does not have. */
let missing = [];
/** Whether the address bar has a link that did not open whole. Such a link is never overwritten. */
let isLinkUnopened = false;
let view = VIEWS[0];
let saveTimer = 0;
let shownProblems = '';

/** @param {string} url */
async function fetchJSON(url) {
  const response = await fetch(url);
  if (!response.ok) throw new Error(await response.text());
  return response.json();
}

/** Returns the files that were named on the command line. @returns {Promise<SourceFile[]>} */
async function fetchLocalFiles() {
  if (setup.wasm || !new URLSearchParams(location.search).has('key')) return [];
  try {
    return await fetchJSON(`files.json${location.search}`);
  } catch (error) {
    notify('server', 'error', `Your files were not loaded: ${messageOf(error)}`);
    return [];
  }
}

/** Joins the first few items, and counts the others. @param {string[]} items */
function some(items) {
  const shown = items.slice(0, MAX_NAMED).map((item) => item.slice(0, 200));
  if (items.length > MAX_NAMED) shown.push(`${items.length - MAX_NAMED} more`);
  return new Intl.ListFormat('en').format(shown);
}

/** @returns {State} */
function currentState() {
  const fields = controls.filter(({ value }) => value).map(({ name, value }) => [name, value]);
  return { ...Object.fromEntries(fields), view, files: editor.files };
}

/** Resets the controls that the state does not name. @param {State} state */
function setControls(state) {
  for (const control of controls) {
    control.value = String(state[control.name] ?? '');
    if (control instanceof HTMLSelectElement && !control.value) control.selectedIndex = 0;
  }
}

/** Shows a state, without touching the history. @param {State} state */
function load(state) {
  setControls(state);
  editor.open(state.files);
  const example = setup.examples.findIndex((e) => e.state.files[0].text === state.files[0]?.text);
  menu.value = example < 0 ? '' : String(example);
  // Options that affect the result should not be out of sight.
  const hasText = [...byId('options').querySelectorAll('input')].some(({ value }) => value);
  showOptions(state.mode === 'compat' || state.enforce === 'on' || hasText);
  showView(Math.max(0, VIEWS.indexOf(state.view ?? '')));
}

/** Leaves the current link in the history, where Back finds it. */
function addHistoryEntry() {
  history.pushState(null, '');
  isLinkUnopened = false;
  withdraw('link');
}

/** Loads a state in a new history entry, so that Back undoes it. @param {State} state */
function navigate(state) {
  addHistoryEntry();
  withdraw('server');
  load(state);
  changed();
}

/** @param {string[]} names */
function setMissing(names) {
  missing = names;
  withdraw('missing');
  if (!names.length) return;
  notify('missing', 'error', [
    `This link names ${count(names.length, 'local file')} that it does not contain: ${some(names)}.`,
    'If they are still in the folder, open the URL that readdress play printed, followed by the part of this link from # on.',
    'To share files, use "Copy link".',
  ].join(' '));
}

/** @returns {Promise<Visit>} */
async function readAddressBar() {
  const initial = { ...setup.options, ...(localFiles.length ? { files: localFiles } : setup.examples[0].state) };
  if (!location.hash) return { state: initial, missing: [] };
  try {
    const link = await decode(location.hash, localFiles, setup.maxQuery);
    return { ...link, isLinkUnopened: link.missing.length > 0 };
  } catch (error) {
    const state = editor.files.length ? currentState() : initial;
    return { state, missing, error: messageOf(error), isLinkUnopened: true };
  }
}

/** Keeps what the current history entry shows. @param {Visit} visit */
function remember(visit) {
  if (history.state === null) history.replaceState(Math.random(), '');
  visited.set(history.state, visit);
}

async function restore() {
  clearTimeout(saveTimer);
  result.ariaBusy = 'true';
  isLinkUnopened = true; // until it has been read
  const { href } = location;
  const visit = visited.get(history.state) ?? await readAddressBar();
  if (href !== location.href) return;
  isLinkUnopened = visit.isLinkUnopened ?? false;
  remember(visit);
  withdraw('link', 'loss', 'copy');
  if (visit.error) notify('link', 'error', visit.error);
  setMissing(visit.missing);
  load(visit.state);
  if (isLinkUnopened) ask(currentState());
  else changed();
}

/** @param {boolean} open */
function showOptions(open) {
  byId('options').hidden = !open;
  byId('toggle-options').ariaExpanded = String(open);
}

/** @param {number} index */
function showView(index) {
  view = VIEWS[index];
  tabs(byId('views'), ['Trace', 'Migrate'], index, selectView);
  byId('panel').scrollTop = 0;
}

/** @param {number} index */
function selectView(index) {
  showView(index);
  changed();
}

function changed() {
  const state = currentState();
  if (isLinkUnopened) addHistoryEntry();
  remember({ state, missing });
  withdraw('copy');
  result.ariaBusy = 'true';
  ask(state);
  clearTimeout(saveTimer);
  saveTimer = setTimeout(save, SAVE_DELAY, state);
}

/** Says where a link leaves out text that is not plainly a credential, or returns ''. @param {(LineRange & {file: string})[]} doubts */
function describeDoubts(doubts) {
  if (!doubts.length) return '';
  const places = doubts.map(({ file, first, last }) => (first === last ? `${file}:${first}` : `${file}:${first}–${last}`));
  return `The text at ${some(places)} is left out of the link, because it may belong to a Secret or a private key.`;
}

/** Local files stay out of the browser's history until they are edited. @param {State} state */
async function save(state) {
  const url = new URL(location.href);
  let loss;
  try {
    const { fragment, doubts } = await encode(state, localFiles, setup.maxQuery, missing);
    url.hash = fragment;
    loss = doubts.length > 0 && `${describeDoubts(doubts)} Reloading the page would lose it.`;
  } catch (error) {
    url.hash = '';
    loss = messageOf(error);
  }
  if (visited.get(history.state)?.state !== state) return;
  if (loss) notify('loss', 'warning', loss);
  else withdraw('loss');
  history.replaceState(history.state, '', url);
}

async function share() {
  try {
    const { fragment, redacted, doubts } = await encode(currentState(), [], setup.maxQuery);
    await copy(location.origin + location.pathname + fragment, [
      `Link copied. It contains the request and the text of ${count(editor.files.length, 'file')}.`,
      redacted ? 'The values of Secrets and other credentials were left out.' : '',
      describeDoubts(doubts),
      setup.wasm ? '' : 'It opens wherever readdress play runs on this port.',
    ].join(' '));
  } catch (error) {
    withdraw('loss'); // the user may have dismissed the same words
    notify('loss', 'warning', messageOf(error));
  }
}

/** @param {string} text @param {string} confirmation */
async function copy(text, confirmation) {
  withdraw('copy');
  try {
    await navigator.clipboard.writeText(text);
    notify('copy', 'good', confirmation);
  } catch {
    // Pages on plain HTTP have no clipboard, and users can deny access to it.
    const field = Object.assign(document.createElement('textarea'), { value: text, rows: 1, readOnly: true, ariaLabel: 'Text to copy' });
    notify('copy', 'good', 'The clipboard is not available. Copy the selected text:', field);
    field.focus();
    field.select();
  }
}

/** @param {Reply} reply */
function render(reply) {
  const focused = [...result.querySelectorAll('button')].find((button) => button === document.activeElement);
  const expanded = result.querySelector('details')?.open ?? false;
  const failure = reply.error && outcome('error', 'No result', reply.error);
  if (reply.migration) update(result, [failure, ...migrateView(reply.migration, reply)]);
  else update(result, failure ? [failure] : traceView(reply));
  result.querySelector('details')?.toggleAttribute('open', expanded);
  if (focused) {
    const same = [...result.querySelectorAll('button')].find((button) => button.isEqualNode(focused));
    (same ?? byId('panel')).focus({ preventScroll: true });
    result.querySelector('.pair')?.scrollIntoView({ block: 'nearest' });
  }
  byId('mesh').hidden = !reply.mesh || view !== 'trace';
  byId('gateway').hidden = view !== 'migrate';
  const headline = [...result.querySelector('.outcome')?.children ?? []].slice(0, 2);
  byId('summary').textContent = headline.map((line) => line.textContent).join('\n');
  renderProblems(reply);
  result.ariaBusy = 'false';
}

/** @param {Reply} reply */
function renderProblems({ diagnostics = [], trace, error }) {
  const groups = ['error', 'warning', 'note'].map((level) => diagnostics.filter((d) => d.level === level));
  const totals = groups.filter((group) => group.length).map((group) => count(group.length, group[0].level));
  const problems = groups.flat();
  const title = totals.join(', ') || (error ? 'No lines marked' : 'No problems');
  // An unchanged list keeps its focus and the pages that were opened.
  const key = JSON.stringify([title, problems]);
  if (key !== shownProblems) fill(byId('problems'), [el('h2', title), list(problems, problemRow)]);
  shownProblems = key;
  const winner = trace?.route?.at;
  editor.mark(winner ? [...problems, { ...winner, level: 'good' }] : problems);
}

for (const [label, examples] of Map.groupBy(setup.examples, (example) => example.group)) {
  const options = examples.map((example) => new Option(example.title, String(setup.examples.indexOf(example))));
  menu.append(Object.assign(el('optgroup', ...options), { label }));
}
menu.onchange = () => {
  setMissing([]);
  navigate({ ...setup.examples[Number(menu.value)].state, view });
};
for (const control of controls) control.oninput = changed;
byId('toggle-options').onclick = () => showOptions(Boolean(byId('options').hidden));
byId('share').onclick = share;
byId('add-file').onclick = () => {
  editor.addFile();
  changed();
};
byId('close-file').onclick = () => navigate({ ...currentState(), files: editor.files.toSpliced(editor.selected, 1) });
onAction('reveal', (at) => editor.reveal(at));
onAction('copy', (text) => copy(text, 'The HTTPRoutes were copied.'));
onAction('request', ({ method, url, headers }) => {
  setControls({ ...currentState(), method, url, headers });
  changed();
});
addEventListener('popstate', restore);
await restore();
