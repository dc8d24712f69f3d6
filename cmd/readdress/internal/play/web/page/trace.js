// The Trace view. It lays out what the engine has decided, and decides nothing.

import { count, el, list, muted, outcome, requestRow, row, section } from './dom.js';

/** @param {Reply} reply @returns {Child[]} */
export function traceView({ trace, rewrite, suggestions }) {
  if (rewrite) return [rewriteOutcome(rewrite), section('Steps', list(rewrite.steps, stepRow))];
  const suggested = section('Requests that have a route', list(suggestions, (request) => requestRow(request)));
  if (!trace) return [outcome('note', 'Enter a URL', 'The result appears here as you type.'), suggested];
  const visibility = (trace.visibility ?? []).map(visibilityOutcome);
  // A mesh needs no routes, so a 404 would mislead.
  if (visibility.length && trace.status === 404 && !trace.lookups) return visibility;
  const { redirect, backends = [] } = trace;
  return [
    traceOutcome(trace),
    section('Left out, but could have taken this request', list(trace.dropped, droppedRow)),
    section('Visibility', ...visibility),
    trace.cleaned && section('Cleaned before routing', ...change(trace.url, trace.cleaned)),
    routeSection(trace),
    section('Steps', list(trace.steps, stepRow)),
    redirect && section('Redirect',
      muted(`The route redirects ${redirect.how}`, !redirect.status && 'not for this request'),
      list(redirect.steps, stepRow)),
    section('Backends', backends.length > 0 && shareBar(backends), list(backends, backendRow)),
    ...backends.map((backend) => section(`Steps for ${backend.name}`, list(backend.steps, stepRow))),
    section('Headers and policies', list(policies(trace), (line) => row(undefined, [line]))),
    suggested,
  ];
}

/** @param {Rewrite} rewrite */
function rewriteOutcome({ url, refused, changed }) {
  if (refused) return outcome('error', '400 Refused', refused);
  return outcome('good', changed ? 'Rewritten' : 'Unchanged', el('code', url));
}

/** @param {Trace} trace @param {Child[]} more */
export function traceOutcome({ status, location, cause, hint, net_http_refuses: refusal, backends = [] }, ...more) {
  const notes = [hint, refusal && `Go's net/http would refuse this request: ${refusal}`, ...more];
  if (location) return outcome('note', `${status} Redirect`, el('code', location), ...notes);
  if (status === 404) return outcome('warning', '404 No route matches', ...notes);
  if (status && status < 400) return outcome('note', `${status} Answered by the proxy`, ...notes);
  if (status) return outcome('error', `${status} Refused`, cause, ...notes);
  const used = backends.filter((backend) => backend.weight > 0);
  const urls = [...new Set(used.map((backend) => backend.forwarded))].map((url) => url && el('code', url));
  const failures = used.filter((backend) => backend.status).map((backend) => `${backend.percent}% of requests get ${backend.status}.`);
  if (failures.length === used.length) return outcome('error', 'Refused', ...failures, ...notes);
  const title = used.length === 1 ? `Forwarded to ${used[0].name}` : `Split between ${used.length} backends`;
  return outcome(failures.length ? 'warning' : 'good', title, ...urls, ...failures, ...notes);
}

/** @param {Dropped} dropped */
function droppedRow({ at, what, code, detail }) {
  return row(at, [el('span.badge.warning', code), el('code.dropped', what)], el('span', detail));
}

/** @param {Visibility} v */
function visibilityOutcome(v) {
  const client = v.client ? `namespace ${v.client}` : 'an unknown namespace';
  const cause = v.isService ? ', as every Service is' : ` by ${v.policy}`;
  const lines = [v.level ? `${v.entry} is ${v.level}${cause}.` : v.entry, muted(`Reason: ${v.reason}`)];
  if (v.sidecars) lines.push(muted(`Sidecar objects, such as ${v.sidecars[0]}, were not taken into account.`));
  if (v.reason === 'absent') return outcome('warning', `${v.host} is unknown to ${client}`, ...lines);
  return outcome(v.visible ? 'good' : 'error', `${v.host} is ${v.visible ? 'visible to' : 'hidden from'} ${client}`, ...lines);
}

/** @param {Trace} trace */
function routeSection({ route, lookups = [], claims = [] }) {
  // After a rewrite at the BeforeLocation hook, there are lookups of two URLs.
  const rerouted = lookups.some((lookup) => lookup.url !== lookups[0].url);
  const last = lookups.at(-1);
  const others = lookups.flatMap((lookup) => (lookup.candidates ?? [])
    .filter(({ code }) => code !== 'chosen' || lookup !== last || !route)
    .map((candidate) => ({ ...candidate, url: lookup.url })));
  others.sort((a, b) => Number(a.code === 'path') - Number(b.code === 'path')); // near misses first
  const losers = list(others, (other) => routeRow(other,
    other.reason?.replace(/^./, (first) => first.toUpperCase()) ?? 'It matched first',
    rerouted && `for ${other.url}`));
  if (!route) return section('Routes considered', losers);

  const rivals = last?.candidates?.filter(({ code }) => ['rank', 'host', 'conflict', 'end'].includes(code)).length;
  const why = rivals ? `It ranks first of ${rivals + 1} routes that match` : 'It is the only route that matches';
  const claim = claims.find(({ object }) => route.source.startsWith(`${object} `));
  const assumed = claim?.object.startsWith('Ingress ') && !claim.class;
  return section('Route',
    list([route], () => routeRow(route, why,
      claim?.rewriter && `${claim.rewriter} dialect${assumed ? ' assumed, as the Ingress has no class' : ''}`,
      last?.listener && `listener ${last.listener}`,
      rerouted && `for ${last?.url}`)),
    losers && el('details', el('summary', `Why ${count(others.length, 'other route')} lost`), losers));
}

/** @param {Route} route @param {string} why @param {(string | false | undefined)[]} facts */
function routeRow({ at, pattern, priority, source }, why, ...facts) {
  const title = [el('code.pattern', pattern), priority !== undefined && el('span.badge', `priority ${priority}`)];
  return row(at, title, el('span', `${why}.`), muted(source, ...facts));
}

/** @param {Step} step */
function stepRow({ at, action, code, before, after, error, hook, origin }) {
  const badge = code !== 'changed' && el(error ? 'span.badge.error' : 'span.badge', code);
  return row(at, [el('code.action', action ?? 'Check of the result'), badge],
    ...(before === after ? [] : change(before, after)),
    error && el('span', error),
    muted(origin, hook));
}

/**
 * Returns two lines, with the part that differs highlighted. It compares whole
 * words, each with the delimiter before it.
 * @param {string} before @param {string} after
 */
function change(before, after) {
  const [a, b] = [before, after].map((url) => url.split(/(?=[/?&=:])|(?<=[?&=]|:\/\/)/));
  const shorter = Math.min(a.length, b.length);
  let head = 0;
  let tail = 0;
  while (head < shorter && a[head] === b[head]) head++;
  while (head + tail < shorter && a.at(-1 - tail) === b.at(-1 - tail)) tail++;
  /** @param {string[]} words @param {string} tag */
  const highlight = (words, tag) => {
    const end = words.length - tail;
    return [words.slice(0, head).join(''), end > head && el(tag, words.slice(head, end).join('')), words.slice(end).join('')];
  };
  return [el('code.before', ...highlight(a, 'del')), el('code.after', ...highlight(b, 'ins'))];
}

/** @param {Backend} backend @param {number} index */
function colourOf(backend, index) {
  return backend.status ? 'error' : `series-${index % 4}`;
}

/** The list below it has the same numbers as text. @param {Backend[]} backends */
function shareBar(backends) {
  return el('div.shares', ...backends.map((backend, i) => {
    const part = el(`span.${colourOf(backend, i)}`);
    part.style.flexGrow = String(backend.percent);
    return backend.weight > 0 && part;
  }));
}

/** @param {Backend} backend @param {number} index */
function backendRow(backend, index) {
  const { name, percent, status, error, upstream, addresses, protocol } = backend;
  return row(undefined, [el(`span.swatch.${colourOf(backend, index)}`), el('code.backend', name), el('span.percent', `${percent}%`)],
    status ? muted(`Answered with ${status}`, error) : muted(addresses?.join(' or ') ?? upstream, protocol),
    ...policies(backend));
}

/** @param {Pick<Trace, 'settings' | 'request_headers' | 'response_headers'>} from */
export function policies({ settings = [], request_headers: request = [], response_headers: response = [] }) {
  /** @param {string} label @param {string} text */
  const line = (label, text) => el('span.title', muted(label), el('code', text));
  /** @param {HeaderOp} header */
  const describe = ({ op, name, value }) => `${op} ${name}${value ? `: ${value}` : ''}`;
  return [
    ...request.map((header) => line('request', describe(header))),
    ...response.map((header) => line('response', describe(header))),
    ...settings.map(({ Name, Text }) => line(Name, Text)),
  ];
}
