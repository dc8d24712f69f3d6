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
function summary({ requests, differences, review, sampled, remarks, features, assumptions }) {
  const details = [
    folded(review, 'object', 'to review'),
    folded(sampled, 'object', 'only sampled'),
    folded(remarks, 'note', 'on what changes for all routes'),
    folded(features, 'feature', 'that the Gateway has to support'),
  ];
  if (differences) return outcome('warning', count(differences.length, 'difference'), 'Select a URL to try it.', ...details);
  if (review) return outcome('warning', 'Review needed', 'No request was found that differs.', ...details);
  if (sampled) {
    return outcome('good', 'No differences found', `${count(requests, 'generated request')} got the same answers. This is evidence, not proof.`, ...details);
  }
  const scope = `The HTTPRoutes treat every request as the manifests do${remarks ? ', apart from the notes' : ''}.`;
  return outcome('good', 'Proved equal', scope, ...details, folded(assumptions, 'assumption', 'of the proof'));
}

/** @param {string[] | undefined} lines @param {string} noun @param {string} rest */
function folded(lines, noun, rest) {
  return lines && el('details', el('summary', `${count(lines.length, noun)} ${rest}`), list(lines, (text) => el('div.row', text)));
}

/** @param {string} title @param {Trace} trace */
function side(title, trace) {
  const { backends = [] } = trace;
  const shares = backends.length > 1 ? backends.map(({ name, percent }) => muted(`${percent}% ${name}`)) : [];
  return section(title, traceOutcome(trace, ...shares, ...[trace, ...backends].flatMap(policies)));
}
