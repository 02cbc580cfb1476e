// The list of config documents.

import {html} from './lit-html.js';
import {formatOf, isReleasing} from './content.js';
import {documentAnswers, documentDrawn, documentPage} from './document.js';
import {ago, author, count, matcherOf} from './format.js';
import {Live} from './live.js';
import {accessEnded, heading} from './parts.js';
import {namesFor, seesAll} from './rights.js';
import {rows} from './rows.js';
import {link, place, replace} from './shell.js';

/** The content may be large, so only that of the open document is kept. */
export const keep = config => ({name: config.name, meta: config.meta, release: config.release, format: formatOf(config)});

let live = null;

const columns = [
  {title: 'Document', cell: each => html`<a href=${link('config', {name: each.name})}>${each.name}</a>${isReleasing(each) ? html` <span class="tag">being released</span>` : ''}`},
  {title: 'Format', cell: each => each.format},
  {title: 'Version', class: 'wide', cell: each => count(each.meta.version)},
  {title: 'Labels', class: 'wide', cell: each => Object.entries(each.meta.labels).map(pair => pair.join('=')).join(', ')},
  {title: 'Changed', cell: each => `${ago(each.meta.updatedAt)} by ${author(each.meta)}`},
];

function list({q = ''}) {
  const items = live.list('config').filter(matcherOf(q, each => [each.name, each.format]));
  return html`
    ${heading('Config documents', !seesAll('config'))}
    <div class="filters" role="search">
      <input type="search" aria-label="Filter documents" placeholder="Name, format, or label=value" .value=${q} @input=${e => replace({q: e.target.value})}>
      ${namesFor('PutConfig', 'config').length ? html`<button type="button" class="main" @click=${() => (location.hash = link('config', {create: 'yes'}))}>New document</button>` : ''}
    </div>
    ${accessEnded(live)}
    ${rows({id: 'documents', label: 'Config documents', columns, items, key: each => each.name, wraps: true})}
    ${live.whole && items.length === 0 ? html`<p class="soft">${q ? 'No document matches.' : seesAll('config') ? 'There are no config documents yet.' : 'You have no config documents yet.'}</p>` : ''}`;
}

export default {
  title: 'Config documents',
  answers: documentAnswers,

  isLoading: () => !live.whole,

  reset() {
    live = null;
  },

  opened(moved) {
    live ??= new Live(['config'], moved, keep);
    live.start();
  },

  closed() {
    live.stop();
  },

  draw() {
    const {parameters} = place();
    return parameters.name || parameters.create ? documentPage(parameters) : list(parameters);
  },

  drawn: documentDrawn,
};
