// Finds private keys in PEM form, wherever they are written.

const MARKER = /PRIVATE KEY(?: BLOCK)?-----/;
const BEGIN = /BEGIN [\w ]{0,32}PRIVATE KEY/;
const END = /END [\w ]{0,32}PRIVATE KEY/;
/** The lines of an encrypted key that look like keys of YAML. */
const HEADERS = ['proctype', 'dekinfo'];

/** Splits the fields before each key, so that the lines of one string stay together. @param {Field[]} fields */
function passages(fields) {
  /** @type {Field[][]} */
  const found = [];
  fields.forEach((field, i) => {
    const isLine = !field.bracket && (!field.key || HEADERS.includes(field.name));
    if (isLine && fields[i - 1]?.next === field) found.at(-1)?.push(field);
    else found.push([field]);
  });
  return found;
}

/**
 * Returns the fields from the first line of each private key to its last. If one of the two is
 * missing, it goes as far as the text does, and is not certain to return nothing else.
 * @param {Field[]} fields
 */
export function privateKeys(fields) {
  return passages(fields).flatMap((passage) => {
    const lines = passage.map(({ key, scalar }) => key + scalar);
    const first = lines.findIndex((line) => MARKER.test(line));
    if (first < 0) return [];
    const last = lines.findLastIndex((line) => MARKER.test(line));
    const hasBegin = BEGIN.test(lines[first]);
    const hasEnd = END.test(lines[last]);
    const afterKey = passage[0].key && first > 0 ? 1 : 0; // in `tls.key: |`, the key stays
    const from = hasBegin ? first : afterKey;
    const to = hasEnd ? last + 1 : passage.length;
    const isCertain = hasEnd && /^["']?-----BEGIN/.test(passage[first].scalar);
    return passage.slice(from, to).map((field) => ({ field, isCertain }));
  });
}
