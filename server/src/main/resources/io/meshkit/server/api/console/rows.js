// A table of any length: only the rows in sight exist.

import {repeat} from './directives/repeat.js';
import {html} from './lit-html.js';

const HEIGHT = 30;
const SPARE = 8;
const STEP = 8;

/** Up to this length, all rows of a table can exist, so they need not have the same height. */
const WRAPPED_MAX = 200;

let shown = null;

/** Which rows are in sight, and some more: small steps of scrolling need no other ones. */
function sight(id, length) {
  const body = document.getElementById(id)?.querySelector('.rows');
  const top = body ? body.getBoundingClientRect().top : innerHeight / 2;
  const first = Math.max(0, Math.min(length, Math.floor(-top / HEIGHT / STEP) * STEP - SPARE));
  return {id, length, first, last: Math.min(length, first + Math.ceil(innerHeight / HEIGHT) + STEP + 2 * SPARE)};
}

/** Whether scrolling has led to rows that do not exist yet. */
export const isPast = () => shown !== null && sight(shown.id, shown.length).first !== shown.first;

/**
 * @param id of the element
 * @param label for screen readers
 * @param columns each with a title, a class and a cell function
 * @param items the records, in order
 * @param key tells them apart: a link keeps the focus while its row moves
 * @param current whether a record is the one that is shown in detail
 * @param wraps whether long cells wrap while the table is short
 */
export function rows({id, label, columns, items, key, current = () => false, wraps = false}) {
  const wrapped = wraps && items.length <= WRAPPED_MAX;
  shown = wrapped ? null : sight(id, items.length);
  const {first, last} = shown ?? {first: 0, last: items.length};
  return html`
    <div id=${id} class="table ${wrapped ? 'wrapped' : ''}" role="table" aria-label=${label} aria-rowcount=${items.length + 1}>
      <div class="row head" role="row" aria-rowindex="1">
        ${columns.map(column => html`<span role="columnheader" class=${column.class ?? ''}>${column.title}</span>`)}
      </div>
      <div class="rows" role="rowgroup" .style=${wrapped ? '' : `height:${items.length * HEIGHT}px;padding-top:${first * HEIGHT}px`}>
        ${repeat(items.slice(first, last), key, (item, i) => html`
          <div class="row ${current(item) ? 'current' : ''}" role="row" aria-rowindex=${first + i + 2}>
            ${columns.map(column => html`<span role="cell" class=${column.class ?? ''}>${column.cell(item)}</span>`)}
          </div>`)}
      </div>
    </div>`;
}
