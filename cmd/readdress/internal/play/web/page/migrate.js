// The Migrate view: the HTTPRoutes for the manifests, and what they do differently.

import { action, count, el, list, muted, outcome, problemRow, requestRow, section } from './dom.js';
import { policies, traceOutcome } from './trace.js';

/** @param {Migration} migration @param {Reply} reply @returns {Child[]} */
export function migrateView(migration, { trace, migrated }) {
  const { differences, findings, output } = migration;
  return [
    summary(migration),
    trace && migrated && el('div.pair', side('This request today', trace), side('With the HTTPRoutes', migrated)),
    section('Differences', list(differences, ({ request, what, was, now, at }) => requestRow(request,
      was !== now && el('code.before', was),
      was !== now && el('code.after', now),
      muted(`Differs in ${what}`, at && `${at.file}:${at.line}`)))),
    section('Findings', list(findings, problemRow)),
    !output && section('HTTPRoutes', muted('None of the routes can be written as an HTTPRoute.')),
    output && el('section',
      el('h2', 'HTTPRoutes', action('copy', output, el('button.quiet', 'Copy YAML'))),
      Object.assign(el('pre', output), { tabIndex: 0 })),
  ];
}

/** @param {Migration} migration */
function summary({ requests, differences, review = [] }) {
  const sample = `${count(requests, 'generated request')} ran through both configurations.`;
  const objects = review.length > 0 && el('details',
    el('summary', `${count(review.length, 'object')} to review`),
    list(review, (text) => el('div.row', text)));
  if (differences) return outcome('warning', count(differences.length, 'difference'), `${sample} Select a URL to try it.`, objects);
  if (objects) return outcome('warning', 'Review needed', `${sample} None differed.`, objects);
  return outcome('good', 'No differences found', `${sample} This is evidence, not proof.`);
}

/** @param {string} title @param {Trace} trace */
function side(title, trace) {
  const { backends = [] } = trace;
  const shares = backends.length > 1 ? backends.map(({ name, percent }) => muted(`${percent}% ${name}`)) : [];
  return section(title, traceOutcome(trace, ...shares, ...[trace, ...backends].flatMap(policies)));
}
