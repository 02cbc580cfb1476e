// Calls of the REST API, with the credential of the page's viewer.

import {jsonOf, send, timeout} from './http.js';
import {can} from './rights.js';
import {currentToken, refreshIfDue} from './signin.js';

/** @returns the response, whose status is good */
export async function request(method, path, {headers, body, signal = timeout()} = {}) {
  await refreshIfDue();
  return send(method, path, {headers, body, signal, token: currentToken()});
}

export const call = (method, path, options) => request(method, path, options).then(jsonOf);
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
