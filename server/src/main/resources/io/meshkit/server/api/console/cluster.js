// One cluster of peers, and moving the calls to it or away from it.

import {html} from './lit-html.js';
import {button} from './action.js';
import {field} from './parts.js';
import {seesAll} from './rights.js';
import {linkWith, place, replace} from './shell.js';
import {describe} from './signs.js';

const isActive = cluster => cluster.state === 'active';

/** Lists the active clusters after the change, in the order in which service discovery prefers them. */
const preview = live => tried => {
  const changed = new Map((tried.records?.map(each => each.cluster) ?? [tried.cluster]).map(cluster => [cluster.id, cluster]));
  const active = live.list('cluster').map(cluster => changed.get(cluster.id) ?? cluster).filter(isActive).sort((a, b) => b.priority - a.priority);
  const best = active.filter(cluster => cluster.priority === active[0].priority);
  const promoted = [...changed.values()].find(isActive);
  const outranked = active.filter(cluster => changed.has(cluster.id) && !best.includes(cluster));
  return html`
    ${[...changed.values()].map(cluster => html`<p>${cluster.id} becomes ${cluster.state}.</p>`)}
    ${seesAll('cluster') ? html`
      <p>Calls ${outranked.length ? 'still ' : ''}go to <b>${best.map(cluster => cluster.id).join(' and ')}</b> for the services that have healthy peers there${tried.result.calls ? ', apart from those named above' : ''}.
        ${promoted && (outranked.length || best.length > 1)
          ? `To move them all to ${promoted.id}, cancel this, and select the clusters to demote in the same change above the button.` : ''}</p>
      <table class="list">
        <thead><tr><th>Active afterwards</th><th class="number">Priority</th></tr></thead>
        <tbody>${active.map(cluster => html`<tr><td>${cluster.id}</td><td class="number">${cluster.priority}</td></tr>`)}</tbody>
      </table>` : html`<p>Calls go to the active cluster with the highest priority, which may be one that you cannot see.</p>`}`;
};

const change = (live, {id, meta}, label) => ({
  verb: `${label}Cluster`,
  on: {name: id, clusterId: id},
  label,
  title: `${label} ${id}`,
  needsTicket: true,
  before: {meta},
  path: `meshkit/clusters/${encodeURIComponent(id)}:${label.toLowerCase()}`,
  preview: preview(live),
  command: ['mesh', 'clusters', label.toLowerCase(), id],
});

const asShown = ({id, meta}) => ({id, options: {ifMatch: `"${meta.modRevision}"`}});

/** The promotion comes first, because the last active cluster cannot be demoted. */
const failover = (live, cluster, from) => ({
  ...change(live, cluster, 'Promote'),
  title: `Promote ${cluster.id} and demote ${from.join(', ')}`,
  path: 'meshkit/transactions',
  headers: {},
  body: {operations: [{promoteCluster: asShown(cluster)}, ...from.map(id => ({demoteCluster: asShown(live.get('cluster', id))}))]},
  command: ['mesh', 'clusters', 'promote', cluster.id, `--from=${from.join(',')}`],
});

function promotion(live, cluster) {
  const others = live.list('cluster').filter(isActive).map(each => each.id);
  const from = others.filter(id => place().parameters.from?.split(',').includes(id));
  const toggle = id => replace({from: (from.includes(id) ? from.filter(each => each !== id) : [...from, id]).join(',')});
  const promote = button(from.length ? failover(live, cluster, from) : change(live, cluster, 'Promote'));
  return promote && html`
    ${others.map(id => html`
      <label class="choice"><input type="checkbox" name=${`demote-${id}`} .checked=${from.includes(id)} @change=${() => toggle(id)}> Demote ${id} in the same change</label>`)}
    <div class="actions">${promote}</div>`;
}

export function clusterPanel(live, id) {
  const cluster = live.get('cluster', id);
  return html`
    <aside class="side open" aria-labelledby="cluster">
      <a class="close" href=${linkWith({cluster: '', from: ''})}>Close</a>
      <h2 id="cluster">Cluster ${id}</h2>
      ${cluster ? html`
        <dl>
          ${field('State', describe(cluster))}
          ${field('Calls', cluster.summary?.outOfService && 'Its peers get none.')}
          ${field('Region', cluster.region)}
          ${field('Priority', String(cluster.priority))}
          ${field('Failover', !isActive(cluster) && (cluster.ready ? 'It can take over automatically.' : 'It takes over only by hand, until it is marked as ready.'))}
          ${field('Owners', cluster.owners.join(', '))}
        </dl>
        ${isActive(cluster) ? html`<div class="actions">${button(change(live, cluster, 'Demote'))}</div>` : promotion(live, cluster)}`
        : html`<p class="soft">${live.whole ? 'None of the clusters that you have access to has this name.' : '…'}</p>`}
    </aside>`;
}
