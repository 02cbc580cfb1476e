// The differences between two texts, line by line.

import {html} from './lit-html.js';
import './lib/diff.js';
import {plural} from './format.js';

const LINES_MAX = 2000;
const CACHED_MAX = 4;
/** Comparing two large, unrelated texts would freeze the page. */
const LIMITS = {context: 3, maxEditLength: 500};

const cached = [];

function patchOf(before, after) {
  let known = cached.find(each => each.before === before && each.after === after);
  if (!known) {
    known = {before, after, patch: globalThis.Diff.structuredPatch('', '', before, after, '', '', LIMITS)};
    cached.unshift(known);
    cached.length = Math.min(cached.length, CACHED_MAX);
  }
  return known.patch;
}

const linesOf = text => text.split(/(?<=\n)/);

/** Each edit replaces the lines [from, to) of the base. Undefined if there are too many. */
function edits(base, text) {
  let at = 0;
  return globalThis.Diff.diffArrays(base, linesOf(text), LIMITS)?.reduce((found, {added, removed, value}) => {
    if (added || removed) {
      if (found.at(-1)?.to !== at) {
        found.push({from: at, to: at, lines: []});
      }
      Object.assign(found.at(-1), added ? {lines: value} : {to: at + value.length});
    }
    at += added ? 0 : value.length;
    return found;
  }, []);
}

/** The base with the changes of both texts; false if they changed the same or adjacent lines. */
export function merge(base, mine, theirs) {
  const lines = linesOf(base);
  const sides = [edits(lines, mine), edits(lines, theirs)];
  const all = sides.includes(undefined) ? null : sides.flat().sort((a, b) => b.from - a.from);
  if (!all || all.some((edit, i) => i > 0 && edit.to >= all[i - 1].from)) {
    return false;
  }
  return all.reduce((merged, {from, to, lines: put}) => merged.toSpliced(from, to - from, put.join('')), lines).join('');
}

/** For texts that differ too much to compare: everything between their common start and end is shown as replaced. */
function oneHunk(before, after) {
  const [old, now] = [before, after].map(text => (text ? text.split('\n') : []));
  let start = 0;
  while (start < old.length && old[start] === now[start]) {
    start++;
  }
  while (Math.min(old.length, now.length) > start && old.at(-1) === now.at(-1)) {
    old.pop();
    now.pop();
  }
  return [`@@ line ${start + 1}`, ...old.slice(start).map(line => `-${line}`), ...now.slice(start).map(line => `+${line}`)];
}

const CLASSES = {'+': 'added', '-': 'removed', '@': 'soft', '\\': 'soft'};

export function textDiff(before, after) {
  if (before === after) {
    return html`<p class="soft">The content is the same.</p>`;
  }
  const patch = patchOf(before, after);
  const lines = patch ? patch.hunks.flatMap(hunk => [`@@ line ${hunk.newStart}`, ...hunk.lines]) : oneHunk(before, after);
  return html`
    <div class="diff">${lines.slice(0, LINES_MAX).map(line => html`<div class=${CLASSES[line[0]] ?? ''}>${line}</div>`)}</div>
    ${lines.length > LINES_MAX ? html`<p class="soft">and ${plural(lines.length - LINES_MAX, 'more line')}</p>` : ''}`;
}
