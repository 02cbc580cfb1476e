// How calls travel to this node, and why some do not take the best way.

import {html} from './lit-html.js';
import {Answer} from './answer.js';
import {clock, count, plural} from './format.js';
import {heading} from './parts.js';
import {pathIfAllowed} from './rights.js';
import {linkWith, place} from './shell.js';

const statistics = new Answer('omnirelay/control/transport');
const events = new Answer(pathIfAllowed('ListDowngradeEvents', 'omnirelay/control/downgrade-events?limit=1024'));

/** In words; the names are those of the API. */
const REASONS = {
  undeclared: 'The client did not try HTTP/3, or did not say why it failed',
  browser: 'A web page such as this console, which cannot choose its transport',
  quic_blocked: 'Nothing answered: a firewall drops UDP',
  refused: 'The UDP port is closed',
  timeout: 'The connection took too long',
  alpn: 'The server speaks QUIC but not HTTP/3',
  tls: 'The handshake failed',
  policy: 'The client\'s settings have no HTTPS port',
  unavailable: 'The client has no QUIC library',
  failed: 'Something else; see the client\'s log',
};

const sum = (list, key) => {
  const sums = new Map();
  list.forEach(each => sums.set(each[key], (sums.get(each[key]) ?? 0) + each.calls));
  return [...sums].filter(([, calls]) => calls > 0).sort((a, b) => b[1] - a[1]);
};

function shares(title, pairs, explain = () => '') {
  const all = pairs.reduce((total, [, calls]) => total + calls, 0);
  return html`
    <section><h2>${title}</h2>
      ${all === 0 ? html`<p class="soft">None.</p>` : html`
        <table class="list"><tbody>${pairs.map(([name, calls]) => html`
          <tr><td>${name}<div class="soft">${explain(name)}</div></td><td class="number">${count(calls)}</td>
            <td class="number">${(calls / all * 100).toFixed(1)} %</td>
            <td><meter min="0" max=${all} .value=${calls} aria-label=${`${name}: ${calls} of ${all}`}></meter></td></tr>`)}</tbody></table>`}
    </section>`;
}

const connections = ({connections: list}) => html`
  <section><h2>Connections</h2>
    <table class="list"><thead><tr><th>Protocol</th><th class="number">Open</th><th class="number">Since the start</th></tr></thead>
      <tbody>${list.map(each => html`<tr><td>${each.protocol}</td><td class="number">${count(each.open)}</td><td class="number">${count(each.opened)}</td></tr>`)}</tbody></table>
  </section>`;

const policy = ({policy: found}) => html`
  <section><h2>Policy</h2>
    <p>${count(found.endpoints)} endpoints, <span class=${found.violations ? 'bad' : ''}>${count(found.violations)} violations</span>, ${count(found.warnings)} warnings</p>
    <ul class="plain">${found.exceptions.map(each => html`<li>${each.target} <span class="soft">excepted by ${each.approvedBy} for ${each.daysToExpiry} days</span></li>`)}</ul>
  </section>`;

const EVENTS_MAX = 100;

const isOfConsole = each => each.reason === 'browser' || each.endpoint?.startsWith('/console');

/** The statistics without the calls of web pages. A browser that does not use HTTP/3 over TLS uses HTTP/2. */
function withoutPages(found, pageCalls) {
  return {
    negotiated: [...found.negotiated.filter(each => !isOfConsole(each)), {transport: 'http2', calls: -pageCalls}],
    downgrades: found.downgrades.filter(each => !isOfConsole(each)),
  };
}

const recent = list => html`
  <section class="whole"><h2>Latest downgrades</h2>
    <table class="list"><thead><tr><th>When</th><th>Reason</th><th>Transport</th><th class="wide">Service</th><th>From</th><th class="number">Calls</th></tr></thead>
      <tbody>${list.slice(-EVENTS_MAX).toReversed().map(each => html`
        <tr><td class="time">${clock(each.time)}</td><td>${each.reason}${each.refused ? html` <span class="bad">refused</span>` : ''}</td><td>${each.transport}</td>
          <td class="long wide">${each.endpoint}</td><td>${each.remote}</td><td class="number">${count(each.calls)}</td></tr>`)}</tbody></table>
  </section>`;

export default {
  title: 'Transport',
  answers: [statistics, events],

  draw() {
    const found = statistics.look();
    const withPages = place().parameters.pages === 'yes';
    const latest = (events.look()?.events ?? []).filter(each => withPages || !isOfConsole(each));
    const pageCalls = found?.downgrades.find(isOfConsole)?.calls ?? 0;
    const shown = found && !withPages ? withoutPages(found, pageCalls) : found;
    return html`
      ${heading('Transport')}
      ${statistics.problem ? html`<p class="problem" role="alert">${statistics.problem.message}</p>` : ''}
      ${found ? html`
        <p class="soft banner">Counted by ${found.node} since it started. ${plural(pageCalls, 'call')} from web pages such as this console
          ${withPages ? 'are included' : 'are excluded'}. <a href=${linkWith({pages: withPages ? '' : 'yes'})}>${withPages ? 'Exclude them' : 'Include them'}</a></p>
        <div class="columns">
          ${shares('Calls by transport', sum(shown.negotiated, 'transport'))}
          ${shares('Downgrades by reason', sum(shown.downgrades, 'reason'), name => REASONS[name] ?? '')}
          ${connections(found)}
          ${policy(found)}
        </div>` : ''}
      ${latest.length ? recent(latest) : ''}`;
  },
};
