// Values as text, and what differs between two records.

const NUMBER = new Intl.NumberFormat('en');

export const count = number => NUMBER.format(number ?? 0);

export const plural = (number, one, many = `${one}s`) => `${count(number)} ${number === 1 ? one : many}`;

/** A share from 0 to 1. */
export const percent = share => (share > 0 && share < 0.001 ? '< 0.1 %' : `${Number((share * 100).toFixed(1))} %`);

/** Commas separate words too, as they do in a label selector. */
export const wordsOf = typed => typed.replace(/\s*=\s*/g, '=').split(/[\s,]+/).filter(Boolean);

/**
 * A test of records for what was typed into a filter. Every word must match: key=value matches a label, and any other
 * word matches part of a text or of a label's value.
 */
export function matcherOf(typed, textsOf, labelsOf = record => record.meta?.labels ?? {}) {
  const words = wordsOf(typed.toLowerCase()).map(word => (word.includes('=')
    ? record => Object.entries(labelsOf(record)).some(pair => pair.join('=').toLowerCase() === word)
    : record => [...textsOf(record), ...Object.values(labelsOf(record))].some(text => text.toLowerCase().includes(word))));
  return record => words.every(matches => matches(record));
}

export function bytes(number) {
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];
  let unit = 0;
  let value = number ?? 0;
  for (; value >= 1024 && unit < units.length - 1; unit++) {
    value /= 1024;
  }
  return `${value >= 100 || unit === 0 ? Math.round(value) : value.toFixed(1)} ${units[unit]}`;
}

/** So many seconds, in the two units that matter. */
export function span(seconds) {
  const whole = Math.max(0, Math.round(seconds));
  const parts = [[86_400, 'd'], [3600, 'h'], [60, 'min'], [1, 's']];
  const first = parts.findIndex(([size]) => whole >= size);
  if (first < 0) {
    return '0 s';
  }
  const [size, unit] = parts[first];
  const next = parts[first + 1];
  const rest = next ? Math.floor((whole % size) / next[0]) : 0;
  return `${Math.floor(whole / size)} ${unit}${rest && whole / size < 10 ? ` ${rest} ${next[1]}` : ''}`;
}

/** For lags and pauses, which are mostly below a second. */
export const brief = seconds => (seconds < 10 ? `${Math.max(0, seconds).toFixed(1)} s` : span(seconds));

export const ago = time => (time ? `${span((Date.now() - new Date(time)) / 1000)} ago` : '');

/** The local time; with the day if it is not today's. */
export function clock(time) {
  if (!time) {
    return '';
  }
  const at = new Date(time);
  const hours = at.toLocaleTimeString('sv');
  return at.toDateString() === new Date().toDateString() ? hours : `${at.toLocaleDateString('sv')} ${hours}`;
}

const TRUST_DOMAIN = /^spiffe:\/\/[^/]+\//;

/** The principals that the page has shown, by their short names, and the trust domain of the first that had one. */
const principals = new Map();
let trustDomain = '';

/** A principal's last part tells people apart; the whole is in the title. */
export function who(principal = '') {
  const name = principal.replace(TRUST_DOMAIN, '');
  principals.set(name, principal);
  trustDomain ||= principal.match(TRUST_DOMAIN)?.[0] ?? '';
  return name;
}

/** A person's display name, with the principal, because any issuer can claim any display name. */
export function named(principal, name) {
  principals.set(name, principals.get(name) ?? principal);
  return `${name} (${who(principal)})`;
}

/** A principal, with its display name if there is one. */
export const person = (principal, name) => (name ? named(principal, name) : who(principal));

/** Who has last changed a record, or written a version. */
export const author = ({updatedBy, updatedByName}) => person(updatedBy, updatedByName);

/** The principal that a typed name stands for, which may be a short one. */
export const principalOf = typed => principals.get(typed) ?? (/^[^:]+\//.test(typed) ? trustDomain + typed : typed);

const PLAIN = /^[\w@%+=:,./-]+$/;

/** A command line as a shell reads it, whatever the arguments hold. */
export const shell = args => args
    .map(arg => (PLAIN.test(arg) ? arg : `'${arg.replaceAll('\'', '\'\\\'\'')}'`))
    .join(' ');

/** What every change changes. */
const HEADER = /^(meta\.(version|modRevision|createRevision|updatedAt|updatedBy(Name)?|changeTicket|versionVector)|adminStateSince$)/;

function flatten(value, path, into) {
  if (value === '' && /(^|\.)(labels|annotations)\./.test(path)) {
    return into.set(path, '""');
  }
  if (value !== null && typeof value === 'object' && Object.keys(value).length > 0) {
    const isList = Array.isArray(value) && value.every(each => typeof each !== 'object');
    if (!isList) {
      Object.entries(value).forEach(([key, each]) => flatten(each, path ? `${path}.${key}` : key, into));
      return into;
    }
  }
  const isEmpty = value === null || value === '' || (typeof value === 'object' && Object.keys(value).length === 0);
  if (!isEmpty) {
    into.set(path, Array.isArray(value) ? value.join(', ') : String(value));
  }
  return into;
}

/** The fields of two records that differ: path, before, after; undefined where there is none. */
export function differences(before, after) {
  const old = flatten(before ?? {}, '', new Map());
  const now = flatten(after ?? {}, '', new Map());
  return [...new Set([...old.keys(), ...now.keys()])]
      .filter(path => !HEADER.test(path) && old.get(path) !== now.get(path))
      .map(path => ({path, before: old.get(path), after: now.get(path)}));
}
