// How the states that the server reports are shown: by shape as well as by colour, the same on the map and in the text.

import {html} from './lit-html.js';
import {ago} from './format.js';

/** The states of a peer, from the worst to the best, each with its colour, meaning and shape in a square of 10. */
export const CONDITIONS = {
  left: ['left', 'It has failed, is not ready, or its lease has expired', 'M1.5 0L5 3.5 8.5 0 10 1.5 6.5 5 10 8.5 8.5 10 5 6.5 1.5 10 0 8.5 3.5 5 0 1.5Z'],
  quarantined: ['left', 'It gets no calls or shards until an operator lifts the quarantine', 'M5 0L10 5 5 10 0 5ZM5 3L3 5 5 7 7 5Z'],
  suspect: ['suspect', 'It has not kept its lease alive', 'M5 .2L10 9.6H0Z'],
  draining: ['draining', 'It gets no calls, and gives up each shard that another peer can take', 'M.5 .5H9.5L.5 9.5Z'],
  drained: ['drained', 'It has no shards and gets none', 'M.5 .5H9.5V9.5H.5ZM2.5 2.5V7.5H7.5V2.5Z'],
  cordoned: ['cordoned', 'It gets no calls and no new shards, but keeps those that it has', 'M.5 .5H9.5V3.8H.5ZM.5 6.200H9.5V9.5H.5Z'],
  excluded: ['draining', 'It gets no calls, because its cluster is out of service', 'M.5 .5H3.8V9.5H.5ZM6.2 .5H9.5V9.5H6.2Z'],
  alive: ['alive', 'In service', 'M.5 .5H9.5V9.5H.5Z'],
  stopped: ['stopped', 'It was stopped on purpose', 'M.5 3.5H9.5V6.5H.5Z'],
};

/** The other states of services and endpoints use the sign of a peer's state. */
const SIGNS = {healthy: 'alive', degraded: 'suspect', unavailable: 'left', standby: 'drained', background: 'stopped'};

/** A node of another release may report an unknown state or none, which must not look healthy. */
const lookOf = state => CONDITIONS[SIGNS[state] ?? state] ?? CONDITIONS.suspect;

export const colourOf = state => lookOf(state)[0];

export const shapeOf = state => lookOf(state)[2];

let records = null;

/** @param live has the clusters that the viewer may see */
export function useClusters(live) {
  records = live;
}

/** The summary of a peer does not reflect its cluster, because not every viewer may read that. */
function summaryOf({summary, adminState, clusterId}) {
  const cluster = adminState && summary?.state === 'alive' ? records?.get('cluster', clusterId)?.summary : null;
  return cluster?.outOfService ? {state: 'excluded', detail: `cluster ${cluster.state}`} : summary;
}

/** The state that the server has sent with a record. */
export const conditionOf = record => summaryOf(record)?.state ?? 'unknown';

/** The state with its detail, such as "left, quarantined". */
export const describe = record => [conditionOf(record), summaryOf(record)?.detail].filter(Boolean).join(', ');

const REASONS = {'check-failed': 'check failed', 'not-ready': 'not ready', 'exited': 'process exited', 'lease-expired': 'lease expired'};

/** @param down the field of that name of a peer or an endpoint */
export const reasonOf = down => REASONS[down.reason] ?? down.reason;

/** The reason, the time and the details. */
export const whyDown = down => `${reasonOf(down)} ${ago(down.since)}${down.message ? `: ${down.message}` : ''}`;

/** What is wrong with a peer, and since when. */
export function trouble(peer) {
  if (!peer.down) {
    return `${describe(peer)} ${ago(peer.adminStateSince)}`.trim();
  }
  // The reason already says that the peer is down, so only a state that an operator has set is added.
  return [whyDown(peer.down), ...describe(peer).split(', ').filter(word => !['left', 'suspect', 'stopped'].includes(word))].join('; ');
}

export const sign = condition => html`<svg class="sign ${colourOf(condition)}" viewBox="0 0 10 10" aria-hidden="true"><path d=${shapeOf(condition)} /></svg>`;
