// How a peer is doing, shown by shape as well as by colour; the same on the map and in the text.

import {html} from './lit-html.js';

/** From the worst to the best. The shapes are in a square of 10. */
export const CONDITIONS = {
  left: ['left', 'Its lease has expired, or it deregistered', 'M1.5 0L5 3.5 8.5 0 10 1.5 6.5 5 10 8.5 8.5 10 5 6.5 1.5 10 0 8.5 3.5 5 0 1.5Z'],
  suspect: ['suspect', 'It has not kept its lease alive', 'M5 .2L10 9.6H0Z'],
  draining: ['draining', 'Its shards go to others', 'M.5 .5H9.5L.5 9.5Z'],
  drained: ['drained', 'It has no shards and gets none', 'M.5 .5H9.5V9.5H.5ZM2.5 2.5V7.5H7.5V2.5Z'],
  cordoned: ['cordoned', 'It keeps its shards and gets no more', 'M.5 .5H9.5V3.8H.5ZM.5 6.200H9.5V9.5H.5Z'],
  alive: ['alive', 'In service', 'M.5 .5H9.5V9.5H.5Z'],
};

export const shapeOf = condition => CONDITIONS[condition][2];

export const conditionOf = peer => (peer.status !== 'alive' ? peer.status : peer.adminState === 'active' ? 'alive' : peer.adminState);

export const sign = condition => html`<svg class="sign ${condition}" viewBox="0 0 10 10" aria-hidden="true"><path d=${shapeOf(condition)} /></svg>`;
