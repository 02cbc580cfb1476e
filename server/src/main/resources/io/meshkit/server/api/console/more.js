// Long lists, which show their beginning until the viewer asks for all of it.

import {html} from './lit-html.js';
import {plural} from './format.js';
import {redraw} from './shell.js';

const opened = new Set();

addEventListener('hashchange', () => opened.clear());

function open(key) {
  opened.add(key);
  redraw();
}

/**
 * @param key tells this list from the others on the page
 * @returns the items to show, and the button for the others if there are any
 */
export const firstOf = (key, items, max, noun) => (items.length <= max || opened.has(key) ? [items, ''] : [
  items.slice(0, max),
  html`<p><button type="button" @click=${() => open(key)}>Show ${plural(items.length - max, `more ${noun}`)}</button></p>`,
]);
