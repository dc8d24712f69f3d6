// Finds the values of a Secret that stand in comments, or that have lost their #. See secrets.js for the terms.

/**
 * Returns the cuts for a run of comments, which often have an old value or a decoded one, as in
 * `# echo -n hunter2 | base64`. Those among a Secret's values go, and so do those between its `data` and the
 * key above. Those behind the values may be about the next key, and go only if they look like values.
 * @param {Comments} run @param {string} text
 * @param {Set<Field>} containers @param {Set<Field>} removed the fields that are left out
 * @returns {Cut[]}
 */
export function commentsOnValues({ after, before, lines }, text, containers, removed) {
  if (!after) return [];
  const followsValues = containers.has(after) || removed.has(after);
  const isBetweenValues = followsValues && Boolean(before && removed.has(before));
  const isAboveData = Boolean(before && containers.has(before));
  if (!followsValues && !isAboveData) return [];
  const container = containers.has(after) ? after : after.owner ?? after;
  const cuts = [];
  for (const { start, end, column } of lines) {
    const comment = text.slice(start, end);
    const isInside = isBetweenValues || followsValues && column > container.column;
    const beginsOtherObject = !isInside && /^#+ ?(?:apiVersion|kind):/.test(comment);
    if (beginsOtherObject) break;
    const looksLikeValue = /^#+(?:\s\s|\s?[\w.-]+:)/.test(comment); // `#   b`, or `# a: b`
    if (isInside || isAboveData || looksLikeValue) cuts.push({ start, end, replacement: '', isCertain: isInside });
  }
  return cuts;
}

/**
 * Returns the fields from `first` on that are values of a Secret which is commented out above them. Such
 * a value is indented like nothing around it:
 *
 *     # data:
 *         a: hunter2
 *
 * @param {Field} first @param {string} text @param {Set<string>} topLevel the keys at which the next object begins
 */
export function uncommentedValues(first, text, topLevel) {
  const { parent, column, start } = first;
  const isListItem = text.slice(start - column, start).trim() !== '';
  const fitsParent = parent ? !parent.scalar : column === 0;
  const fitsIn = isListItem || fitsParent && column === first.mapping.column;
  if (fitsIn) return [];
  const values = [];
  /** @type {Field | undefined} */
  let field = first;
  while (field && field.column >= column && !topLevel.has(field.name)) {
    values.push(field);
    field = field.next;
  }
  return values;
}
