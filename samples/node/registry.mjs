// A client for the registry's REST API that needs only Node's standard library.
import { randomUUID } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { request } from 'node:https';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

const ATTEMPT_MS = 2_000;
const CALL_MS = 10_000;
const FRESH_MS = 1_000;
const RENEW_MS_MAX = 3_600_000;
const RENEW_RETRY_MS = 5_000;

export class RegistryError extends Error {
  constructor(status, code, message) {
    super(`${code}: ${message}`);
    this.status = status;
    this.code = code;
  }

  get isOutage() {
    return this.status === 429 || this.status >= 500;
  }
}

/** Sends each call to the node that answered last, and tries the others if that one fails. */
export class Registry {
  #context;
  #current = 0;
  #known = new Map();
  #lookups = new Map();

  /** @param context the directory that `omnirelay mesh access grant` wrote. Its files may change at any time. */
  constructor(context) {
    this.#context = context;
    this.#keepTokenValid();
  }

  #read(file) {
    return readFile(join(this.#context, file), 'utf8');
  }

  async #keepTokenValid() {
    let delay = RENEW_MS_MAX;
    try {
      const { renewable, lifetime } = await this.call('GET', '/access/whoami');
      if (renewable) {
        await this.call('POST', '/access/tokens:renew');
        delay = Math.min(delay, (parseFloat(lifetime) * 1000) / 3);
      }
    } catch (error) {
      console.warn(`failed to renew the token; will retry: ${error.message}`);
      delay = RENEW_RETRY_MS;
    }
    setTimeout(() => this.#keepTokenValid(), delay).unref();
  }

  async call(method, path, body) {
    const headers = {
      Authorization: `Bearer ${(await this.#read('token')).trim()}`,
      'Content-Type': 'application/json',
      // All attempts have the same key, so a mutation is applied at most once.
      'Idempotency-Key': randomUUID(),
    };
    const deadline = performance.now() + CALL_MS;
    for (;;) {
      const node = this.#current;
      const { status, answer, retryAfter } = await this.#send(node, method, path, body, headers)
        .catch((cause) => ({ status: 503, answer: { code: 'UNREACHABLE', detail: cause.message } }));
      if (status < 300) return answer;
      if (![429, 503, 504].includes(status) || performance.now() > deadline) {
        throw new RegistryError(status, answer.code ?? status, answer.detail);
      }
      this.#current = node + 1;
      await sleep(status === 429 ? Math.min(1000 * (Number(retryAfter) || 1), CALL_MS) : 200);
    }
  }

  async #send(node, method, path, body, headers) {
    const nodes = [...(await this.#read('client.yaml')).matchAll(/host: "([^"]+)", httpsPort: (\d+)/g)];
    if (nodes.length === 0) throw new Error('client.yaml lists no nodes');
    const [, host, port] = nodes[node % nodes.length];
    const ca = await this.#read('ca.pem');
    const signal = AbortSignal.timeout(ATTEMPT_MS);
    const response = await new Promise((resolve, reject) => {
      request({ host, port, method, path: `/meshkit${path}`, headers, ca, signal }, resolve)
        .on('error', reject)
        .end(body && JSON.stringify(body));
    });
    return { status: response.statusCode, answer: await json(response), retryAfter: response.headers['retry-after'] };
  }

  /** Returns the addresses to call. While the registry is unavailable, these are the last known ones. */
  async resolve(service, transport = 'http') {
    // Callers share a lookup. Those that have addresses wait only for its first second.
    const lookup = this.#lookups.getOrInsertComputed(service, () => ({
      done: this.#lookUp(service, transport).finally(() => this.#lookups.delete(service)),
      late: sleep(FRESH_MS, null, { ref: false }),
    }));
    await (this.#known.has(service) ? Promise.race([lookup.done, lookup.late]) : lookup.done);
    return this.#known.get(service);
  }

  async #lookUp(service, transport) {
    try {
      const { endpoints } = await this.call('GET', `/services/${service}/endpoints`);
      const callable = endpoints.filter((one) => !one.leftOut && one.priority === 0);
      const matching = callable.filter((one) => one.transport === transport);
      if (matching.length < callable.length) {
        console.warn(`${service} does not resolve to ${transport} endpoints; set the transport in its service record`);
      }
      this.#known.set(service, matching.map((one) => one.address));
    } catch (error) {
      if (error.status === 404) {
        this.#known.set(service, []);
      } else if (error.isOutage && this.#known.has(service)) {
        console.warn(`using the last known addresses of ${service}: ${error.message}`);
      } else {
        throw error;
      }
    }
  }
}

/** Registers a peer and keeps its lease alive. Returns a function that ends the registration. */
export async function keepRegistered(registry, peer, ttlSeconds = 15) {
  async function register() {
    // This replaces the record of an earlier run, which may have had another address.
    const answer = await registry.call('POST', '/peers', { peer, leaseTtl: `${ttlSeconds}s`, replace: true });
    console.info(`registered ${peer.id} with lease ${answer.peer.lease.id}`);
    return answer.peer.lease.id;
  }

  let lease = await register().catch((error) => {
    if (!error.isOutage) throw error;
    console.warn(`failed to register; will retry: ${error.message}`);
  });
  const closed = new AbortController();

  async function keepAlive() {
    while (await sleep((ttlSeconds * 1000) / 3, true, { signal: closed.signal }).catch(() => false)) {
      try {
        const answer = lease && await registry.call('POST', '/leases:keepAlive', { ids: [lease] });
        if (!answer || answer.leases[0].state === 'ended') lease = await register();
      } catch (error) {
        console.warn(`failed to register or to renew the lease; will retry: ${error.message}`);
      }
    }
  }

  const keeping = keepAlive();
  return async () => {
    closed.abort();
    await keeping;
    if (!lease) return;
    await registry.call('POST', `/peers/${peer.id}:leave`, { leaseId: lease })
      .catch((error) => console.warn(`failed to leave, so the lease will expire instead: ${error.message}`));
  };
}
