// Reads the structure of YAML or JSON, with the place of every part. Unlike a parser it
// accepts any text, because a link is also made while the user is typing.
//
// A field is a key with its value, or a piece of text without a key. It belongs to the
// innermost open bracket, or else to the nearest key above it that is indented less.
// The lines of a block scalar, such as `key: |`, are read like any others, and it ends with the last of them.
//
//   data:        key "data:", with two children
//     a: b       key "a:", scalar "b"
//     oops       no key, scalar "oops"
//
// The children of one object share a Mapping. It is ambiguous if a repeated key shows that a --- is missing.

/** The keys that this page looks for. One that lacks a letter or its colon is still recognized. */
const NAMES = ['apiversion', 'kind', 'metadata', 'data', 'stringdata', 'spec'];
const SLIPS = new Map(NAMES.flatMap((name) => [...name].map((_, i) => [name.slice(0, i) + name.slice(i + 1), name])));

/** An object has each of these once, so a second one shows where a --- is missing. */
const ONCE = ['apiversion', 'kind', 'metadata'];

const QUOTED = String.raw`(?:"[^"\\]*(?:\\.[^"\\]*)*"|'[^']*(?:''[^']*)*')`;
const QUOTED_KEY = new RegExp(String.raw`${QUOTED}\s*:`, 'y');
// Quotes count only if punctuation follows, so that a missing quote does not turn the rest inside out.
const STRING = new RegExp(String.raw`${QUOTED}(?=\s*(?:[,}\]#]|$))`, 'y');
const BLOCK = { key: /[^{#]*?:(?=\s|$)/y, plain: /.*/sy };
const FLOW = { key: /[^,:{}[\]#]*:(?=[\s"'{[]|$)/y, plain: /[^,{}[\]]*/y };
const KEY_WITHOUT_COLON = /kind\b:?|apiVersion\b:?|(?:metadata|data|stringData|spec)(?::|(?=\s*$))/y;
const ANCHOR_OR_TAG = /(?:[&!][\w!.-]*(?:\s+|$)){1,2}(?=[{[#|>]|$)/y;
const SEPARATOR = /(?:---|\.\.\.)(?=\s|$)/y;
const RULE = /-{2,}\s*$/y; // a separator that is indented or mistyped, which is skipped
const DASHES = /-(?:\s+-)*(?:\s+|$)/y;
const SPACE = /\s*/y;

/** Returns a key in lower case and without punctuation, so that `"Kind"` is `kind`. @param {string} key */
function nameOf(key) {
  const name = key.toLowerCase().replace(/[^a-z0-9]/g, '');
  return SLIPS.get(name) ?? name;
}

class Reader {
  /** @type {Field[]} */
  fields = [];
  /** @type {Comments[]} */
  comments = [];

  #line = '';
  #offset = 0; // of the line in the text
  #at = 0; // in the line
  #column = 0; // where the line begins, behind its dashes
  /** @type {Field[]} The fields that can still get children, the innermost last. */
  #open = [];
  /** @type {Field[]} The block scalars whose lines may go on, the innermost last. */
  #blocks = [];
  /** @type {Map<Field | undefined, Mapping>} By parent, the mapping that its next child joins. */
  #mappings = new Map();
  /** @type {Field | undefined} The newest field of the document. */
  #previous;
  /** @type {Field | undefined} A key whose value may still follow. */
  #waiting;
  /** @type {Comments | undefined} */
  #run;
  #isAfterComma = false; // or after an opening bracket
  #isInQuotes = false; // the newest field leaves them open, as when a line break splits a string of JSON

  /** @param {string} line @param {number} offset */
  readLine(line, offset) {
    this.#line = line;
    this.#offset = offset;
    this.#at = 0;
    if (this.#take(SEPARATOR)) this.#beginDocument();
    this.#take(SPACE);
    this.#extendBlock();
    this.#take(RULE);
    if (this.#hasContent()) this.#beginLine();
    while (this.#hasContent()) this.#readInBrackets();
    if (this.#at < line.length) this.#readComment();
  }

  #beginDocument() {
    this.#open = [];
    this.#blocks = [];
    this.#mappings.clear();
    this.#previous = undefined;
    this.#waiting = undefined;
    this.#run = undefined;
  }

  /** A line of a block scalar belongs to it even if it makes no field, as `}` and `!text` do not. */
  #extendBlock() {
    if (this.#at === this.#line.length) return;
    while ((this.#blocks.at(-1)?.column ?? -1) >= this.#at) this.#blocks.pop();
    const block = this.#blocks.at(-1);
    if (block) block.end = this.#offset + this.#line.trimEnd().length;
  }

  /** Finds the parent of the line, and reads its first field unless brackets are open. */
  #beginLine() {
    this.#column = this.#at;
    this.#leaveUnclosedBrackets();
    if (this.#open.at(-1)?.bracket) return;
    const indent = this.#at;
    const isItem = Boolean(this.#take(DASHES));
    // The dash of an item may stand in the column of its list's key.
    const deepestParent = isItem ? indent : indent - 1;
    while ((this.#open.at(-1)?.column ?? -Infinity) > deepestParent) this.#open.pop();
    if (isItem) this.#mappings.delete(this.#open.at(-1));
    if (isItem || this.#waiting !== this.#open.at(-1)) this.#waiting = undefined;
    this.#column = this.#at;
    this.#take(ANCHOR_OR_TAG);
    if (!isItem && !this.#hasContent()) this.#at = this.#column; // alone on its line, `!text` may be a value
    if (!this.#hasContent() || '{}[],'.includes(this.#line[this.#at])) return;
    const field = this.#readField(BLOCK);
    if (field.key) this.#open.push(field);
    if (field.key && isBlockScalar(field)) this.#blocks.push(field);
  }

  /** Indentation ends a bracket that was left open, as in `data: {a: b` above the next key. */
  #leaveUnclosedBrackets() {
    const isPunctuation = /^(?:[}\]:]|,\s*\S)/.test(this.#line.slice(this.#at));
    const goesOn = isPunctuation || this.#isInQuotes || this.#isAfterComma || Boolean(this.#waiting);
    for (let inner = this.#open.at(-1); inner?.bracket && inner.column >= this.#column; inner = this.#open.at(-1)) {
      // A bracket in a block scalar is only text, and may well end with a comma and never be closed.
      const staysOpen = inner.isInText ? isPunctuation : goesOn;
      if (staysOpen) return;
      this.#open.pop();
    }
  }

  /** Reads one field or one mark of punctuation. */
  #readInBrackets() {
    const mark = this.#line[this.#at];
    if (!'{}[],'.includes(mark)) {
      this.#readField(FLOW);
      return;
    }
    if (mark === '{' || mark === '[') this.#openBracket();
    else if (mark !== ',') this.#closeBracket();
    this.#waiting = undefined;
    this.#run = undefined;
    this.#isAfterComma = '{[,'.includes(mark);
    this.#at++;
    this.#take(SPACE);
  }

  #openBracket() {
    const field = this.#waiting ?? this.#addField();
    field.bracket = 'open';
    field.end = this.#offset + this.#at + 1;
    if (field !== this.#open.at(-1)) this.#open.push(field);
  }

  #closeBracket() {
    const field = this.#open.at(-1);
    if (!field?.bracket) return;
    field.bracket = 'closed';
    field.end = this.#offset + this.#at + 1;
    this.#open.pop();
  }

  /** @param {{key: RegExp, plain: RegExp}} syntax */
  #readField(syntax) {
    const start = this.#at;
    const isString = Boolean(this.#take(STRING));
    this.#at = start;
    const key = isString ? '' : this.#take(QUOTED_KEY) || this.#take(syntax.key) || this.#take(KEY_WITHOUT_COLON);
    const field = this.#addField(key, start);
    this.#take(SPACE);
    field.valueStart = this.#offset + this.#at;
    const anchor = this.#take(ANCHOR_OR_TAG);
    const hasScalar = this.#hasContent() && !'{['.includes(this.#line[this.#at]);
    if (hasScalar) field.scalar = this.#take(STRING) || this.#takePlain(syntax.plain);
    field.end = field.valueStart + (anchor + field.scalar).trimEnd().length;
    this.#take(SPACE);
    this.#waiting = key && !hasScalar ? field : undefined;
    this.#isAfterComma = false;
    this.#isInQuotes = /^"[^"]*$/.test(field.scalar);
    return field;
  }

  /** Adds a field below the innermost open one. */
  #addField(key = '', start = this.#at) {
    const parent = this.#open.at(-1);
    const name = nameOf(key);
    const offset = this.#offset + start;
    /** @type {Field} */
    const field = {
      key,
      name,
      scalar: '',
      start: offset,
      valueStart: offset,
      end: offset,
      column: this.#column,
      parent,
      owner: parent?.key ? parent : parent?.owner,
      children: [],
      mapping: this.#mappingFor(parent, name),
      isInText: Boolean(parent && (parent.isInText || isBlockScalar(parent))),
    };
    if (!field.mapping.fields.has(name)) field.mapping.fields.set(name, field);
    parent?.children.push(field);
    this.fields.push(field);
    if (this.#previous) this.#previous.next = field;
    if (this.#run) this.#run.before = field;
    this.#run = undefined;
    this.#previous = field;
    return field;
  }

  /** @param {Field | undefined} parent @param {string} name */
  #mappingFor(parent, name) {
    const current = this.#mappings.get(parent);
    if (current && !(ONCE.includes(name) && current.fields.has(name))) {
      current.isAmbiguous ||= name === 'data' && current.fields.has(name);
      return current;
    }
    // An object usually begins with apiVersion, or with its kind just above that, which would be counted for the one before.
    const beginsClearly = name === 'apiversion' && this.#previous?.name !== 'kind';
    const isAmbiguous = Boolean(current) && !beginsClearly;
    if (current) current.isAmbiguous ||= isAmbiguous;
    const mapping = { fields: new Map(), column: this.#column, isAmbiguous };
    this.#mappings.set(parent, mapping);
    return mapping;
  }

  #readComment() {
    if (!this.#run) {
      this.#run = { after: this.#previous, lines: [] };
      this.comments.push(this.#run);
    }
    this.#run.lines.push({ start: this.#offset + this.#at, end: this.#offset + this.#line.length, column: this.#at });
  }

  #hasContent() {
    return this.#at < this.#line.length && this.#line[this.#at] !== '#';
  }

  /** Reads text without quotes, which ends at a comment. @param {RegExp} pattern */
  #takePlain(pattern) {
    const start = this.#at;
    const [text] = this.#take(pattern).split(/\s#/, 1);
    this.#at = start + text.length;
    return text.trimEnd();
  }

  /** Moves past a sticky pattern, and returns its text, or '' if it does not match. @param {RegExp} pattern */
  #take(pattern) {
    pattern.lastIndex = this.#at;
    const text = pattern.exec(this.#line)?.[0] ?? '';
    this.#at += text.length;
    return text;
  }
}

/** Reports whether the lines below a field are one string, as after `key: |`. @param {Field} field */
export function isBlockScalar(field) {
  return /^[|>][-+\d]{0,2}(?:\s|$)/.test(field.scalar);
}

/** Returns the fields and the comments of a text in their order. It takes linear time. @param {string} text */
export function outline(text) {
  const reader = new Reader();
  for (const line of text.matchAll(/[^\r\n]+/g)) reader.readLine(line[0], line.index);
  for (const { parent, end } of reader.fields.toReversed()) {
    if (parent) parent.end = Math.max(parent.end, end);
  }
  return { fields: reader.fields, comments: reader.comments };
}
