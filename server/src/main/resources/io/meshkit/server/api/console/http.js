// Requests to the node, and its errors. The caller supplies the credential.

import {inWords} from './activities.js';

/** Where the node's paths begin: a proxy may serve the page below a path of its own. */
const BASE = new URL('..', import.meta.url);

/** Longer than the registry's own limit for a call. */
const TIMEOUT_MS = 45_000;

export const timeout = () => AbortSignal.timeout(TIMEOUT_MS);

/** What the registry answers instead of what was asked for. */
export class Problem extends Error {
  constructor(status, body, challenge = null) {
    super(inWords(body.detail || `HTTP ${status}`));
    this.status = status;
    this.code = body.code || '';
    this.hint = body.code === 'FORBIDDEN' ? 'An administrator can give you this access.' : inWords(body.hint || '');
    /** False behind `omnirelay console`, which uses its own credential. */
    this.asksForToken = challenge !== null;
    /** The region that would take the change, if this one does not. */
    this.primary = body.primary;
    /** Whether a change may have been applied nevertheless. */
    this.isUncertain = status === 0 || body.applied === 'unknown' || this.code === 'DEADLINE_EXCEEDED';
  }
}

/** Browsers describe this in their own words, such as "Failed to fetch". */
export const connectionLost = () => new Problem(0, {detail: 'The connection to the registry was lost.'});

function withoutAnswer(error) {
  throw error.name === 'TimeoutError' ? new Problem(0, {code: 'DEADLINE_EXCEEDED', detail: 'The registry did not answer in time.'}) : connectionLost();
}

/** @returns the response, whose status is good */
export async function send(method, path, {headers = {}, body, token, signal = timeout()} = {}) {
  const response = await fetch(new URL(path, BASE), {
    method,
    signal,
    cache: 'no-store',
    headers: {
      // A page cannot choose its transport.
      'x-omnirelay-downgrade': 'browser',
      // Lists and watches leave out what the viewer may not read, instead of being refused.
      ...(method === 'GET' && {'x-meshkit-visible-only': 'true'}),
      ...(token && {authorization: `Bearer ${token}`}),
      ...(body && {'content-type': 'application/json'}),
      ...headers,
    },
    body: body && JSON.stringify(body),
  }).catch(withoutAnswer);
  if (response.ok) {
    return response;
  }
  const text = await response.text().catch(withoutAnswer);
  throw new Problem(response.status, text.startsWith('{') ? JSON.parse(text) : {detail: text.trim()}, response.headers.get('www-authenticate'));
}

export const jsonOf = response => response.json().catch(withoutAnswer);
