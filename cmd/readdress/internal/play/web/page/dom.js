// The building blocks of the page. Text enters the document only as text nodes.

/**
 * @param {string} name a tag with optional classes, such as "span.badge.error"
 * @param {Child[]} children
 */
export function el(name, ...children) {
  const [tag, ...classes] = name.split('.');
  const element = document.createElement(tag);
  element.className = classes.join(' ');
  return fill(element, children);
}

/** @param {HTMLElement} element @param {Child[]} children */
export function fill(element, children) {
  element.replaceChildren();
  for (const child of children) {
    if (child) element.append(child);
  }
  return element;
}

/**
 * Like fill, but keeps the children that have not changed, which saves their layout.
 * A list with further pages is replaced, since those pages may differ.
 * @param {HTMLElement} element @param {Child[]} children elements, without text
 */
export function update(element, children) {
  const old = [...element.children];
  const next = children.filter((child) => child instanceof Element);
  next.forEach((child, i) => {
    if (!old[i]) element.append(child);
    else if (!child.isEqualNode(old[i]) || child.querySelector('.more')) old[i].replaceWith(child);
  });
  old.slice(next.length).forEach((child) => child.remove());
  return element;
}

/** @param {string} id */
export function byId(id) {
  const element = document.getElementById(id);
  if (!element) throw new Error(`the page has no element ${id}`);
  return element;
}

/**
 * Makes a button request an action, which onAction handles.
 * @template {keyof Actions} K
 * @param {K} name @param {Actions[K]} detail @param {HTMLElement} button
 */
export function action(name, detail, button) {
  button.onclick = () => document.dispatchEvent(new CustomEvent(`play:${name}`, { detail }));
  return button;
}

/**
 * @template {keyof Actions} K
 * @param {K} name @param {(detail: Actions[K]) => void} handle
 */
export function onAction(name, handle) {
  document.addEventListener(`play:${name}`, (event) => handle(/** @type {CustomEvent} */ (event).detail));
}

/**
 * Fills a tab list, which is one stop for the Tab key and follows the arrow keys.
 * @param {HTMLElement} bar @param {string[]} labels @param {number} selected
 * @param {(index: number) => void} select
 */
export function tabs(bar, labels, selected, select) {
  const focused = bar.contains(document.activeElement);
  const buttons = labels.map((label, i) => Object.assign(el('button', label), {
    role: 'tab',
    ariaSelected: String(i === selected),
    tabIndex: i === selected ? 0 : -1,
    onclick: () => select(i),
  }));
  fill(bar, buttons).onkeydown = (event) => {
    const next = { ArrowLeft: selected - 1, ArrowRight: selected + 1, Home: 0, End: -1 }[event.key];
    if (next === undefined || event.altKey) return;
    event.preventDefault();
    select((next + labels.length) % labels.length);
  };
  bar.scrollLeft = buttons[selected].offsetLeft - bar.clientWidth / 3;
  if (focused) buttons[selected].focus();
}

/** Returns nothing if there is no content. @param {string} title @param {Child[]} content */
export function section(title, ...content) {
  return content.some(Boolean) && Object.assign(el('section', el('h2', title), ...content), { ariaLabel: title });
}

const PAGE_SIZE = 25;

/**
 * Renders a long list a page at a time, so that typing stays quick.
 * @template T
 * @param {T[] | undefined} items @param {(item: T, index: number) => Child} render
 */
export function list(items, render) {
  if (!items?.length) return undefined;
  const ul = el('ul.list');
  const addPage = (start = 0) => {
    const end = start + PAGE_SIZE;
    ul.append(...items.slice(start, end).map((item, i) => el('li', render(item, start + i))));
    if (end >= items.length) return;
    const more = ul.appendChild(el('li.more', el('button.row.muted', `Show more (${items.length - end} left)`)));
    more.onclick = () => {
      more.remove();
      addPage(end);
      ul.children[end].querySelector('button')?.focus();
    };
  };
  addPage();
  return ul;
}

/**
 * Returns an item for a list. With a position, it is a button that goes there.
 * @param {Position | undefined} at @param {Child[]} title @param {Child[]} lines
 */
export function row(at, title, ...lines) {
  if (!at?.line) return el('div.row', el('span.title', ...title), ...lines);
  const place = el('span.place', `${at.file}:${at.line}`);
  return action('reveal', at, el('button.row', el('span.title', ...title, place), ...lines));
}

/** Returns a button that tries a request. @param {TypedRequest} request @param {Child[]} lines */
export function requestRow(request, ...lines) {
  const text = `${request.method ?? 'GET'} ${request.url}\n${request.headers ?? ''}`.trim();
  return action('request', request, el('button.row', el('code.request', text), ...lines));
}

/** @param {Diagnostic} d */
export function problemRow(d) {
  return row(d, [el(`span.badge.${d.level}`, d.level), el('code', d.code), muted(d.key?.split('/').at(-1))],
    el('span.detail', d.detail),
    muted(d.related && `see ${d.related.slice(0, 3).join(', ')}`));
}

/** @param {'good' | 'note' | 'warning' | 'error'} tone @param {string} title @param {Child[]} lines */
export function outcome(tone, title, ...lines) {
  return el(`div.outcome.${tone}`, el('strong', title), ...lines.map((line) => line && el('p', line)));
}

/** Joins the facts that are present into one quiet line. @param {(string | false | undefined)[]} facts */
export function muted(...facts) {
  return facts.some(Boolean) && el('span.muted', facts.filter(Boolean).join(' · '));
}

/** @param {number} n @param {string} noun */
export function count(n, noun) {
  return `${n.toLocaleString('en')} ${noun}${n === 1 ? '' : 's'}`;
}

/** @param {unknown} error */
export function messageOf(error) {
  return error instanceof Error ? error.message : String(error);
}
