// The views, grouped by what people do, and the menu of those that the viewer has.

import {html} from './lit-html.js';
import access from './access.js';
import approvals from './approvals.js';
import audit from './audit.js';
import config from './config.js';
import mesh from './mesh.js';
import overview from './overview.js';
import quorum from './quorum.js';
import replication from './replication.js';
import {hasView} from './rights.js';
import services from './services.js';
import shards from './shards.js';
import {link, redraw} from './shell.js';
import transport from './transport.js';
import workers from './workers.js';

const GROUPS = [
  ['', {overview}],
  ['Services', {services, mesh}],
  ['Configuration', {config}],
  ['Work', {shards, workers}],
  ['Administration', {quorum, replication, transport, audit, approvals, access}],
];

export const VIEWS = Object.assign({}, ...GROUPS.map(([, views]) => views));

/** Only a narrow window hides the menu. */
let isOpen = false;

function setOpen(value) {
  isOpen = value;
  redraw();
}

addEventListener('keydown', event => {
  if (isOpen && event.key === 'Escape') {
    setOpen(false);
    document.querySelector('button.menu')?.focus();
  }
});

export const menuButton = () => html`
  <button type="button" class="menu" aria-controls="views" aria-expanded=${isOpen} @click=${() => setOpen(!isOpen)}>Menu</button>`;

function group([title, views], current) {
  const names = Object.keys(views).filter(name => hasView(name));
  return names.length === 0 ? '' : html`
    <div role="group" aria-label=${title || 'Start'}>
      ${title ? html`<span aria-hidden="true">${title}</span>` : ''}
      ${names.map(name => html`
        <a href=${link(name)} aria-current=${name === current ? 'page' : 'false'} @click=${() => setOpen(false)}>${views[name].title}</a>`)}
    </div>`;
}

export const menu = current => html`<nav id="views" class=${isOpen ? 'open' : ''} aria-label="Views">${GROUPS.map(each => group(each, current))}</nav>`;
