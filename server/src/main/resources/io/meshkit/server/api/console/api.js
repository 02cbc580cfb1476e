// Calls of the REST API, with the credential of the page's viewer.

import {inWords} from './activities.js';
import {can} from './rights.js';
import {refreshIfDue} from './signin.js';

/** Where the node's paths begin: a proxy may serve the page below a path of its own. */
const BASE = new URL('..', import.meta.url);
const KEY = 'meshkit.token';

/** Longer than the registry's own limit for a call. */
const TIMEOUT_MS = 45_000;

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

/** A browser refuses to send any other characters in a header. */
export const isToken = text => /^[\w.~+/=-]+$/.test(text);

/** A client certificate and a proxy need no token. It lives as long as the tab. */
export function useToken(token) {
  if (token) {
    sessionStorage.setItem(KEY, token);
  } else {
    sessionStorage.removeItem(KEY);
  }
}

export const hasToken = () => sessionStorage.getItem(KEY) !== null;

/** @returns the response, whose status is good */
export async function request(method, path, {headers = {}, body, isAnonymous = false, signal = AbortSignal.timeout(TIMEOUT_MS)} = {}) {
  if (!isAnonymous) {
    await refreshIfDue();
  }
  const token = isAnonymous ? null : sessionStorage.getItem(KEY);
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

export const call = async (method, path, options) => (await request(method, path, options)).json().catch(withoutAnswer);
export const get = (path, options) => call('GET', path, options);
export const post = (path, body, headers) => call('POST', path, {body, headers});

/** The query for these parameters; empty ones are left out, lists are repeated. */
export function query(parameters) {
  const pairs = Object.entries(parameters)
      .flatMap(([name, value]) => [value].flat().map(one => [name, one]))
      .filter(([, value]) => value !== undefined && value !== null && value !== '');
  return new URLSearchParams(pairs).toString();
}

const RETRY_MS = 2000;
const rights = new Map();

/**
 * Whether the caller may use the RPC on such a record: true, false, or undefined until the registry has said so.
 *
 * @param on name, clusterId, namespace, labels
 * @param answered called once it is known
 */
export function may(verb, on, answered) {
  if (!can(verb)) {
    return false;
  }
  const key = JSON.stringify([verb, on]);
  if (!rights.has(key)) {
    rights.set(key, undefined);
    post('meshkit/access/can-i', {verb, ...on}).then(
        answer => rights.set(key, answer.allowed),
        problem => (problem.status >= 400 && problem.status < 500 && problem.status !== 429
          ? rights.set(key, false) : new Promise(done => setTimeout(done, RETRY_MS)).then(() => rights.delete(key))),
    ).then(answered);
  }
  return rights.get(key);
}

/** Rights may have changed. */
export const forgetRights = () => rights.clear();
