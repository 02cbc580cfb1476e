// Records as they are now, kept up by watches.

import {query, request} from './api.js';
import {connectionLost, Problem} from './http.js';
import {WATCH_OF_ALL_KINDS, watchOf} from './rights.js';
import {readEvents} from './stream.js';

/** A node sends something at least every 10 s. */
const SILENCE_MS = 30_000;
const WAIT_MS_MAX = 10_000;

/** How a kind is called inside a record, and how each is named. */
const KINDS = {
  peer: ['peer', r => r.id],
  cluster: ['cluster', r => r.id],
  shard: ['shard', r => `${r.namespace}/${r.shardId}`],
  rebalance_plan: ['rebalancePlan', r => r.id],
  replication: ['replication', () => 'mesh'],
  config: ['config', r => r.name],
  leadership: ['leadership', r => r.scope],
  worker: ['worker', r => `${r.namespace}/${r.nodeId}`],
  approval: ['approval', r => r.id],
  config_purge: ['configPurge', r => r.name],
};

/** A function of the records that is worked out again only when one has changed. */
export function derived(compute) {
  let of = null;
  let version = -1;
  let value = null;
  return live => {
    if (live !== of || live.version !== version) {
      of = live;
      version = live.version;
      value = compute(live);
    }
    return value;
  };
}

/** From the worst to the best. */
const STATES = ['refused', 'broken', 'connecting', 'loading', 'live'];

const NONE = Object.freeze([]);

/** The records of some kinds that the viewer may read. That takes one watch, unless their rights differ by kind. */
export class Live {
  /**
   * @param kinds of record, as the registry names them
   * @param onMove called after each message
   * @param keep what to keep of a record: there may be a million
   */
  constructor(kinds, onMove, keep = record => record) {
    this.watches = [...Map.groupBy(kinds.filter(watchOf), watchOf)].map(([path, some]) => new Watch(path, some, onMove, keep));
  }

  get state() {
    return STATES.find(state => this.watches.some(watch => watch.state === state)) ?? 'live';
  }

  get problem() {
    return this.watches.find(watch => watch.problem)?.problem ?? null;
  }

  get revision() {
    return Math.max(0, ...this.watches.map(watch => watch.revision));
  }

  /** Grows with every change of a record. */
  get version() {
    return this.watches.reduce((sum, watch) => sum + watch.version, 0);
  }

  /** Whether all records have arrived. */
  get whole() {
    return this.watches.every(watch => watch.whole);
  }

  table(kind) {
    return this.watches.find(watch => watch.tables.has(kind))?.tables.get(kind);
  }

  get(kind, name) {
    return this.table(kind)?.get(name);
  }

  /** All records of a kind, by name. The same array until one has changed. */
  list(kind) {
    const table = this.table(kind);
    if (table && !table.sorted) {
      table.names ??= [...table.keys()].sort();
      table.sorted = table.names.map(name => table.get(name));
    }
    return table?.sorted ?? NONE;
  }

  start() {
    this.watches.forEach(watch => watch.start());
    return this;
  }

  stop() {
    this.watches.forEach(watch => watch.stop());
  }
}

/** Reads the records of a kind once, for a viewer who may watch them but not list them. */
export const readOnce = kind => new Promise((resolve, reject) => {
  const live = new Live([kind], () => {
    if (live.whole || live.problem) {
      live.stop();
      live.whole ? resolve(live.list(kind)) : reject(live.problem);
    }
  }).start();
});

class Watch {
  constructor(path, kinds, onMove, keep) {
    this.path = `${path}?${query({kinds: path === WATCH_OF_ALL_KINDS ? kinds : [], withSummaries: true})}`;
    this.kinds = kinds;
    this.onMove = onMove;
    this.keep = keep;
    /** connecting, loading, live, broken or refused */
    this.state = 'connecting';
    this.revision = 0;
    this.version = 0;
    this.problem = null;
    this.position = '';
    this.tables = this.empty();
    /** Whether the tables have once held everything. */
    this.whole = false;
  }

  empty() {
    return new Map(this.kinds.map(kind => [kind, new Map()]));
  }

  start() {
    this.stopped = new AbortController();
    this.run(this.stopped.signal);
  }

  stop() {
    this.stopped.abort();
  }

  async run(stopped) {
    for (let wait = 500; !stopped.aborted; wait = Math.min(wait * 2, WAIT_MS_MAX)) {
      try {
        await this.follow(stopped);
        wait = 500;
      } catch (problem) {
        if (stopped.aborted) {
          return;
        }
        this.problem = problem instanceof Problem ? problem : connectionLost();
        if (problem.code === 'COMPACTED' || problem.code === 'INVALID_REQUEST') {
          this.position = '';
        }
        if (problem.status === 401 || problem.status === 403) {
          this.state = 'refused';
          this.onMove();
          return;
        }
      }
      if (!stopped.aborted) {
        this.state = 'broken';
        this.onMove();
        await new Promise(done => setTimeout(done, wait));
      }
    }
  }

  /** One connection, to its end. */
  async follow(stopped) {
    const silent = new AbortController();
    const signal = AbortSignal.any([stopped, silent.signal]);
    // A page that is kept for the back button would hold on to one of the browser's six connections.
    addEventListener('pagehide', () => silent.abort(), {signal});
    let timer = setTimeout(() => silent.abort(), SILENCE_MS);
    try {
      const response = await request('GET', this.path, {
        signal,
        headers: this.position ? {'last-event-id': this.position} : {},
      });
      await readEvents(response.body, (id, event, message) => {
        clearTimeout(timer);
        timer = setTimeout(() => silent.abort(), SILENCE_MS);
        this.take(event, message);
        this.position = id || this.position;
        this.onMove();
      });
    } finally {
      clearTimeout(timer);
      silent.abort();
    }
  }

  take(event, message) {
    this.revision = message.revision || this.revision;
    this.problem = null;
    if (event === 'opened') {
      const anew = message.opened.start === 'initial-state';
      this.state = this.whole ? 'live' : 'loading';
      this.incoming = anew ? this.empty() : null;
      if (!this.whole) {
        // Else what is shown stays until all of the new state is here.
        this.tables = this.incoming;
      }
    } else if (event === 'state') {
      message.state.records.forEach((record, i) => this.put(this.incoming, record, message.state.summaries?.records[i]));
    } else if (event === 'synced') {
      this.tables = this.incoming || this.tables;
      this.incoming = null;
      this.whole = true;
      this.state = 'live';
      this.version++;
    } else if (event === 'change') {
      message.change.events.forEach(change => this.change(change));
    } else if (event === 'error') {
      if (message.code === 'COMPACTED') {
        this.position = '';
      }
    }
  }

  put(tables, record, summary) {
    const kind = this.kinds.find(each => record[KINDS[each][0]]);
    const [field, name] = KINDS[kind];
    const table = tables.get(kind);
    if (summary?.state) {
      // It is not enumerable, because it is no part of the record and must not appear in the preview of a change.
      Object.defineProperty(record[field], 'summary', {value: summary});
    }
    if (!table.has(name(record[field]))) {
      table.names = null;
    }
    table.set(name(record[field]), this.keep(record[field]));
    table.sorted = null;
    this.version++;
  }

  change({type, kind, name, record, summary}) {
    if (type === 'put') {
      this.put(this.tables, record, summary);
    } else {
      const table = this.tables.get(kind);
      table.delete(name);
      table.names = null;
      table.sorted = null;
      this.version++;
    }
  }
}
