// The messages above the editor. Each topic has at most one, so that none hides another.

import { byId, el } from './dom.js';

/** @typedef {'server' | 'link' | 'missing' | 'loss' | 'copy'} Topic */

/** @type {Map<Topic, {text: string, element: HTMLElement}>} It also has those that the user has dismissed. */
const notices = new Map();

/**
 * Shows a message. One that has not changed is left alone, so that it is not announced
 * again at each keystroke, and stays away once it has been dismissed.
 * @param {Topic} topic @param {'good' | 'warning' | 'error'} tone @param {string} text @param {Child} [control]
 */
export function notify(topic, tone, text, control) {
  if (notices.get(topic)?.text === text) return;
  withdraw(topic);
  const dismiss = el('button.quiet', 'Dismiss');
  const element = el(`p.${tone}`, text, control, dismiss);
  dismiss.onclick = () => element.remove();
  byId('notice').append(element);
  notices.set(topic, { text, element });
}

/** @param {Topic[]} topics */
export function withdraw(...topics) {
  for (const topic of topics) {
    notices.get(topic)?.element.remove();
    notices.delete(topic);
  }
}
