// Decides what a link leaves out of a file: the values of Secrets, and private keys.
//
// The values below `data` and `stringData` are left out unless their object is plainly a
// ConfigMap, so no slip in the kind can reveal them. A slip in `data` itself scatters the values
// over the object, so a stray, which is a field that a Secret does not have, is left out too.
//
// A cut is a range of the text that is left out. It is certain if it is plainly a Secret's value or a private
// key, and otherwise the page names its lines. A container is a key `data` or `stringData` whose values go.
// A manifest is an object of Kubernetes, as opposed to a map inside one, such as its labels.

import { commentsOnValues, uncommentedValues } from './comments.js';
import { isBlockScalar, outline } from './outline.js';
import { privateKeys } from './privatekeys.js';

const OMITTED = '"omitted"'; // This is not base64, so Kubernetes refuses a Secret that is copied from a link.

const DATA = ['data', 'stringdata'];
/** A Secret has no such keys, so they belong to a List or to an object that lacks its ---. */
const FOREIGN = ['items', 'spec', 'status'];
const TOP_LEVEL = new Set(['apiversion', 'kind', 'metadata', 'type', 'immutable', ...DATA, ...FOREIGN]);
const METADATA = new Set([
  'name', 'generatename', 'namespace', 'labels', 'annotations', 'uid', 'resourceversion', 'generation', 'selflink',
  'creationtimestamp', 'deletiontimestamp', 'deletiongraceperiodseconds', 'finalizers', 'ownerreferences', 'managedfields',
]);

const PLAIN_KEY = /^["']?[\w./-]+["']?\s*:$/;
/** A value with both of its quotes, or one without quotes that has no further key in it. */
const WHOLE_STRING = /^(?:".*"|'.*'|(?!["']|.*: ).*)$/s;
const DATA_IN_STRING = /(?:\b|\\n)(?:string)?data["'\\ ]{0,8}:/i;
const SECRET_IN_STRING = /kind\W{0,9}secret|stringdata|apiversion\W{1,9}v1\b/i;
const CONFIG_MAP_IN_STRING = /kind\W{1,9}ConfigMap\b/;

/** @param {Mapping} mapping */
function kindOf({ fields }) {
  const kind = fields.get('kind')?.scalar ?? '';
  return kind.slice(0, 64).replace(/^["']|["']$/g, ''); // every field asks, so a long value must not be read whole
}

/** @param {Mapping} mapping */
function isPlainlyConfigMap(mapping) {
  const hasKeyOfSecret = mapping.fields.has('stringdata') || mapping.fields.has('type');
  return kindOf(mapping) === 'ConfigMap' && !hasKeyOfSecret && !mapping.isAmbiguous;
}

/** @param {Field | undefined} field */
function isMap(field) {
  return Boolean(field && !field.scalar);
}

/** @param {Field} field */
function isQuoted({ scalar }) {
  return /^["']/.test(scalar);
}

/** Reports whether a field without a key is a whole object, as an item of a List in JSON is. @param {Field} field */
function isItem({ key, children }) {
  const fields = children[0]?.mapping.fields;
  return !key && Boolean(fields?.has('kind') && fields.has('metadata'));
}

/** Reports whether a field is the annotation in which kubectl keeps a copy of a Secret. @param {Field} field */
function isCopyOfSecret({ owner, name }) {
  const metadata = owner?.name === 'annotations' ? owner.owner : undefined;
  return name.endsWith('lastappliedconfiguration') && Boolean(metadata && kindOf(metadata.mapping) === 'Secret');
}

/** Finds what to leave out of one text. */
class Search {
  /** @type {Cut[]} */
  cuts = [];
  /** Whether a further line of the text could be a value too. */
  endsInValues;

  #text;
  #isComment;
  /** @type {Set<Field>} The fields that are left out, alone or with a parent. */
  #removed = new Set();
  /** @type {Set<Field>} The keys `data` and `stringData` whose values are left out. */
  #containers = new Set();
  /** @type {Set<Field>} The fields of Secrets, at any depth. */
  #inSecret = new Set();
  /** @type {Set<Field>} The further lines of quoted strings. */
  #continued = new Set();

  /** @param {string} text @param {boolean} isComment whether the text is that of comments, without their # */
  constructor(text, isComment) {
    this.#text = text;
    this.#isComment = isComment;
    const { fields, comments } = outline(text);
    fields.forEach((field, i) => this.#visit(field, fields[i - 1]));
    for (const { field, isCertain } of privateKeys(fields)) this.#remove(field, isCertain);
    for (const run of comments) {
      for (const cut of commentsOnValues(run, text, this.#containers, this.#removed)) this.cuts.push(cut);
      this.#searchComments(run);
    }
    this.endsInValues = this.#isAmongValues(fields.at(-1));
  }

  /** @param {Field | undefined} field */
  #isAmongValues(field) {
    return Boolean(field && (this.#removed.has(field) || this.#containers.has(field)));
  }

  /** @param {Field} field @param {Field | undefined} previous */
  #visit(field, previous) {
    const { parent } = field;
    if (parent && this.#removed.has(parent)) {
      this.#removed.add(field);
      return;
    }
    if (isItem(field)) return; // it is judged on its own, even if a missing brace has put it into a Secret
    if (parent && (this.#continued.has(parent) || isQuoted(parent))) this.#continued.add(field);
    const inheritsSecret = parent && this.#inSecret.has(parent) && !FOREIGN.includes(parent.name);
    if (inheritsSecret || this.#isTopLevelOfSuspect(field)) this.#inSecret.add(field);

    if (parent && this.#containers.has(parent)) this.#remove(field, this.#isPlainValue(field, parent));
    else if (this.#holdsValues(field)) this.#enter(field);
    else if (this.#isStray(field, previous)) this.#remove(field, false);
    else if (this.#quotesSecret(field)) this.#remove(field, isCopyOfSecret(field));
  }

  /**
   * Tells a manifest from a reference such as `{kind: Secret, name: a}`, from labels such as
   * `{kind: web, data: public}`, and from prose. @param {Field} field
   */
  #isInManifest({ mapping, owner }) {
    const { fields } = mapping;
    if (kindOf(mapping) === 'Secret' && fields.has('data')) return true;
    const hasType = fields.has('kind') || fields.has('apiversion');
    if (isMap(fields.get('metadata')) || hasType && isMap(fields.get('data'))) return true;
    return owner ? owner.name === 'items' : hasType || !this.#isComment;
  }

  /** Reports whether a field is at the top level of a suspect, which is an object that may be a Secret. @param {Field} field */
  #isTopLevelOfSuspect(field) {
    const { mapping } = field;
    const hasData = DATA.some((name) => mapping.fields.has(name));
    const isSuspect = hasData ? !isPlainlyConfigMap(mapping) : /secret\S*$/i.test(kindOf(mapping));
    return isSuspect && this.#isInManifest(field);
  }

  /** Outside a manifest, `data: x` can be a label, and `data` in a block scalar is just text. @param {Field} field */
  #holdsValues(field) {
    if (field.name !== 'data') return field.name === 'stringdata';
    if (this.#isInManifest(field)) return this.#isTopLevelOfSuspect(field);
    const isMapping = !field.scalar || field.children.some((child) => !child.isInText);
    return isMapping && !field.isInText && !isPlainlyConfigMap(field.mapping);
  }

  /** Marks the children of a field as values. A scalar in their place goes with all below it. @param {Field} field */
  #enter(field) {
    if (!field.scalar) this.#containers.add(field);
    else if (!/^(?:null|~)$/.test(field.scalar) || field.children.length) this.#remove(field, false);
  }

  /** Reports whether a field is a Secret's value beyond doubt. @param {Field} field @param {Field} data its parent */
  #isPlainValue(field, data) {
    const isDataOfSecret = kindOf(data.mapping) === 'Secret' && !data.mapping.isAmbiguous && data.bracket !== 'open';
    const isString = field.children.length ? field.children.every((line) => !line.key) : WHOLE_STRING.test(field.scalar);
    return isDataOfSecret && PLAIN_KEY.test(field.key) && !field.bracket && (isString || isBlockScalar(field));
  }

  /** Reports whether a field may be a value out of its place, as below `name: a` once `data:` is deleted. @param {Field} field @param {Field | undefined} previous */
  #isStray(field, previous) {
    const { parent, name, scalar } = field;
    if (TOP_LEVEL.has(name)) return false;
    const isBesideItems = field.mapping.fields.has('items') && this.#isAmongValues(previous); // it has lost its indentation in a List
    if (isBesideItems) return true;
    const isProse = this.#isComment && /^\w\S*\s+\S/.test(scalar) && !field.children.length;
    if (this.#isTopLevelOfSuspect(field)) return !isProse;
    if (!parent || !this.#inSecret.has(parent)) return false;
    if (parent.name === 'metadata') return !METADATA.has(name); // `pw: x`, once the `data:` above it is deleted
    const isBrokenAnnotation = parent.name === 'annotations' && !PLAIN_KEY.test(field.key); // a line of kubectl's copy
    const isBelowScalar = Boolean(field.key && parent.scalar) && !isBlockScalar(parent); // `pw: x` below `type: Opaque`
    return isBrokenAnnotation || isBelowScalar;
  }

  /** Reports whether a string holds a Secret, as kubectl's last-applied-configuration does. @param {Field} field */
  #quotesSecret(field) {
    if (this.#continued.has(field)) return false; // it has been searched with its first line
    const string = isQuoted(field) ? this.#text.slice(field.valueStart, field.end) : field.scalar;
    const hasData = DATA_IN_STRING.test(string);
    const looksLikeSecret = SECRET_IN_STRING.test(string) && !CONFIG_MAP_IN_STRING.test(string);
    if (this.#inSecret.has(field) && field.owner?.name === 'annotations') return hasData || looksLikeSecret;
    return hasData && looksLikeSecret;
  }

  /** Leaves out a field's value, and its key too if that may be a part of a value. @param {Field} field @param {boolean} isCertain */
  #remove(field, isCertain) {
    this.#removed.add(field);
    const { start, valueStart, end } = field;
    if (!PLAIN_KEY.test(field.key)) {
      this.cuts.push({ start, end, replacement: field.parent?.bracket ? OMITTED : '', isCertain });
      return;
    }
    const value = this.#text.slice(valueStart, end);
    if (value === '' || value === OMITTED) return;
    const space = /^[\r\n]/.test(value) && valueStart === start + field.key.length ? ' ' : '';
    this.cuts.push({ start: valueStart, end, replacement: space + OMITTED, isCertain });
  }

  /** Searches comments as a text of their own, since a whole Secret can be commented out. @param {Comments} run */
  #searchComments({ before, lines }) {
    const [{ start, column }] = lines;
    const text = ' '.repeat(column) + this.#text.slice(start, lines.at(-1)?.end).replaceAll('#', ' ');
    const shift = start - column;
    const { cuts, endsInValues } = new Search(text, true);
    for (const cut of cuts) this.cuts.push({ ...cut, start: cut.start + shift, end: cut.end + shift });
    if (!endsInValues || !before || this.#removed.has(before)) return;
    for (const field of uncommentedValues(before, this.#text, TOP_LEVEL)) {
      if (field.parent && this.#removed.has(field.parent)) this.#removed.add(field);
      else this.#remove(field, false);
    }
  }
}

/**
 * Returns the text without the values of Secrets and without private keys. Every line keeps its number.
 * `doubts` has the ranges of lines where the text is so unclear that more than those may be gone.
 * @param {string} text
 */
export function withoutSecrets(text) {
  const { cuts } = new Search(text, false);
  cuts.sort((a, b) => a.start - b.start || b.end - a.end);
  /** @type {LineRange[]} */
  const doubts = [];
  let safe = '';
  let done = 0;
  let line = 1;
  for (const { start, end, replacement, isCertain } of cuts) {
    if (end <= done) continue;
    const kept = text.slice(done, Math.max(done, start));
    const breaks = lineBreaks(text.slice(Math.max(done, start), end));
    const first = line + countLines(kept);
    line = first + countLines(breaks);
    safe += kept + replacement + breaks;
    done = end;
    if (isCertain) continue;
    const previous = doubts.at(-1);
    if (previous && previous.last >= first - 1) previous.last = line;
    else doubts.push({ first, last: line });
  }
  return { text: safe + text.slice(done), doubts };
}

/** @param {string} text */
function lineBreaks(text) {
  return text.replace(/[^\r\n]+/g, '');
}

/** @param {string} text */
function countLines(text) {
  return text.split('\n').length - 1;
}
