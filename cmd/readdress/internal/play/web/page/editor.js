// The editor is a plain text area, so selection, undo and screen readers work as
// usual. Line numbers, colours and marks are painted behind it, for visible lines only.

import { byId, el, tabs, update } from './dom.js';

const LINE_HEIGHT = 20; // as in style.css

/** Colours a comment, or the key at the start of a line. @param {string} line */
function colour(line) {
  if (line === '---' || line.trimStart().startsWith('#')) return el('span.muted', line);
  const key = /^[ -]*["\w][\w"./-]*:(?= |$)/.exec(line)?.[0] ?? '';
  return el('span', el('span.key', key), line.slice(key.length));
}

export class Editor {
  /** @type {SourceFile[]} The list is replaced on every edit, and never modified. */
  files = [];
  selected = 0;

  #area = /** @type {HTMLTextAreaElement} */ (byId('text'));
  /** @type {string[]} */
  #lines = [];
  /** @type {(Position & {level: string})[]} */
  #marks = [];

  /** @param {() => void} onEdit */
  constructor(onEdit) {
    this.#area.oninput = () => {
      this.files = this.files.with(this.selected, { name: this.files[this.selected].name, text: this.#area.value });
      onEdit(); // first, so that the engine works while the lines are painted
      this.#refresh();
    };
    this.#area.onkeydown = (event) => this.#keepIndent(event);
    this.#area.onscroll = () => this.#paint();
    new ResizeObserver(() => this.#resized()).observe(this.#area);
  }

  /** @param {SourceFile[]} files */
  open(files) {
    this.files = files;
    this.#marks = [];
    if (files.length) this.#select(0);
    else this.addFile();
  }

  addFile() {
    let n = 1;
    while (this.files.some((file) => file.name === `file-${n}`)) n++;
    this.files = [...this.files, { name: `file-${n}`, text: '' }];
    this.#select(this.files.length - 1);
    this.#area.focus();
  }

  /** Of several marks on a line, the first wins. @param {(Position & {level: string})[]} marks */
  mark(marks) {
    this.#marks = marks;
    this.#paint();
  }

  /** Selects a line and scrolls to it. @param {Position} at */
  reveal({ file, line = 1 }) {
    const index = this.files.findIndex(({ name }) => name === file);
    if (index < 0) return;
    if (index !== this.selected) this.#select(index);
    const start = this.#lines.slice(0, line - 1).reduce((sum, text) => sum + text.length + 1, 0);
    const text = this.#lines[line - 1] ?? '';
    this.#area.setSelectionRange(start + text.length - text.trimStart().length, start + text.length);
    this.#area.focus({ preventScroll: true });
    this.#area.scrollTo(0, line * LINE_HEIGHT - this.#area.clientHeight / 2);
    this.#area.scrollIntoView({ block: 'nearest' });
  }

  /** @param {number} index */
  #select(index) {
    this.selected = index;
    this.#area.value = this.files[index].text;
    this.#area.setSelectionRange(0, 0);
    this.#area.scrollTo(0, 0);
    tabs(byId('files'), this.files.map((file) => file.name), index, (i) => this.#select(i));
    this.#refresh();
  }

  /** @param {KeyboardEvent} event */
  #keepIndent(event) {
    if (event.key !== 'Enter' || event.isComposing) return;
    const before = this.#area.value.slice(0, this.#area.selectionStart);
    const indent = before.slice(before.lastIndexOf('\n') + 1).search(/[^ ]|$/);
    // Unlike setRangeText, this command can be undone.
    if (indent && document.execCommand('insertText', false, `\n${' '.repeat(indent)}`)) event.preventDefault();
  }

  /** The list of problems grows while one types, and must not cover the caret. */
  #resized() {
    const area = this.#area;
    if (area === document.activeElement) {
      const line = area.value.slice(0, area.selectionEnd).split('\n').length;
      area.scrollTop = Math.max(area.scrollTop, (line + 1) * LINE_HEIGHT - area.clientHeight);
    }
    this.#paint();
  }

  #refresh() {
    this.#lines = this.#area.value.split('\n');
    this.#paint();
  }

  #paint() {
    const { scrollTop, scrollLeft, clientHeight } = this.#area;
    const first = Math.max(0, Math.floor(scrollTop / LINE_HEIGHT) - 1);
    const visible = this.#lines.slice(first, first + Math.ceil(clientHeight / LINE_HEIGHT) + 2);
    const marks = this.#marks.filter((mark) => mark.file === this.files[this.selected].name);
    const { style } = update(byId('lines'), visible.map((text, i) => {
      const number = first + i + 1;
      const level = marks.find((mark) => mark.line === number)?.level ?? '';
      return el(`div.line.${level}`, el('span.number', String(number)), el('span.content', colour(text)));
    }));
    style.translate = `0 ${first * LINE_HEIGHT - scrollTop}px`;
    style.setProperty('--scroll', `${scrollLeft}px`);
  }
}
