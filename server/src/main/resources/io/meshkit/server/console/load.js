// Request rate and latency, sampled from the nodes' metrics while the overview is open.

import {html, svg} from './lit-html.js';
import {request} from './api.js';
import {span} from './format.js';
import {fromEachNode} from './health.js';
import {redraw} from './shell.js';

const INTERVAL_MS = 5000;
const POINTS_MAX = 60;
const BUCKET = /^meshkit_request_duration_seconds_bucket\{(.*)\} (\S+)$/gm;

/** Watches last as long as they are read, and the other RPCs here are those that this page polls. */
const IGNORED = /verb="(Watch\w*|GetQuorumStatus|ListQuorumMembers|GetServiceStatus|GetCapacity|ListProbes)"/;

let points = [];
let problem = null;
let nodes = 0;
let turn = 0;

/** The cumulative number of calls by the upper bound of their duration in seconds. */
async function read(prefix) {
  const text = await (await request('GET', `${prefix}metrics`, {signal: AbortSignal.timeout(INTERVAL_MS)})).text();
  const buckets = new Map();
  for (const [, labels, calls] of text.matchAll(BUCKET)) {
    if (!IGNORED.test(labels)) {
      const bound = Number(labels.match(/le="([^"]+)"/)[1].replace('+Inf', 'Infinity'));
      buckets.set(bound, (buckets.get(bound) ?? 0) + Number(calls));
    }
  }
  return [prefix, buckets];
}

function between(before, now, seconds) {
  const calls = new Map();
  for (const [node, buckets] of now) {
    const old = before.get(node);
    // The counters of a node that has restarted begin at 0.
    if (old && (buckets.get(Infinity) ?? 0) >= (old.get(Infinity) ?? 0)) {
      buckets.forEach((sum, bound) => calls.set(bound, (calls.get(bound) ?? 0) + sum - (old.get(bound) ?? 0)));
    }
  }
  const all = calls.get(Infinity) ?? 0;
  const bounds = [...calls.keys()].filter(Number.isFinite).sort((a, b) => a - b);
  const p99 = all ? bounds.find(bound => calls.get(bound) >= all * 0.99) ?? bounds.at(-1) : 0;
  return {rate: all / seconds, latency: p99 * 1000};
}

export async function startSampling() {
  const mine = ++turn;
  points = [];
  let last = null;
  while (mine === turn) {
    try {
      const sample = {buckets: new Map(await fromEachNode(read)), at: performance.now()};
      if (last && mine === turn) {
        points = [...points, {...between(last.buckets, sample.buckets, (sample.at - last.at) / 1000), at: sample.at}].slice(-POINTS_MAX);
      }
      [last, nodes, problem] = [sample, sample.buckets.size, null];
    } catch (failure) {
      problem = failure;
    }
    redraw();
    if (problem?.status === 403) {
      return;
    }
    // The first points come sooner, so that the charts do not start empty.
    await new Promise(done => setTimeout(done, points.length < 2 ? 1000 : INTERVAL_MS));
  }
}

export const stopSampling = () => turn++;

const rounded = value => Number(value.toPrecision(value < 100 ? 2 : 3)).toLocaleString('en');

function chart(title, field, unit) {
  const highest = Math.max(0, ...points.map(point => point[field]));
  const length = points.length > 1 ? points.at(-1).at - points[0].at : 1;
  const line = points.map(point => `${(point.at - points[0].at) / length * 300},${58 - point[field] / (highest || 1) * 54}`).join(' ');
  const now = points.length ? `${rounded(points.at(-1)[field])} ${unit}` : '…';
  return html`
    <figure class="chart">
      <figcaption>${title} <b>${now}</b> <span class="soft">peak ${rounded(highest)}</span></figcaption>
      <svg viewBox="0 0 300 60" preserveAspectRatio="none" role="img" aria-label=${`${title}: ${now}`}>
        ${points.length > 1 ? svg`<polygon points=${`0,60 ${line} 300,60`} /><polyline points=${line} />` : ''}
      </svg>
    </figure>`;
}

export const loadCharts = () => html`
  <section><h2>Load</h2>
    <div class="charts">${chart('Requests', 'rate', 'per s')}${chart('p99 latency', 'latency', 'ms')}</div>
    <p class="soft">${problem ? `The metrics cannot be read: ${problem.message}`
      : points.length > 1 ? `The last ${span((points.at(-1).at - points[0].at) / 1000)}, on ${nodes === 1 ? 'one node' : `${nodes} nodes`}.` : 'Collecting samples…'}</p>
  </section>`;
