// The differences between two texts, line by line.

import {html} from './lit-html.js';
import './lib/diff.js';
import {firstOf} from './more.js';

const LINES_SHOWN = 2000;
const CONTEXT_LINES = 3;
const CACHED_MAX = 4;
/** The work grows with the square of the edits, so comparing two large texts without these bounds could freeze the page. */
const BOUNDS = {maxEditLength: 1200, timeout: 1500};

const linesOf = text => (text ? text.split(/(?<=\n)/) : []);

/** The positions [old, new] of the selected lines that both texts have in the same order. Undefined beyond the bounds. */
function matches(old, now, isSelected) {
  const [oldAt, nowAt] = [old, now].map(lines => [...lines.keys()].filter(at => isSelected(lines[at])));
  const parts = globalThis.Diff.diffArrays(oldAt.map(at => old[at]), nowAt.map(at => now[at]), BOUNDS);
  let [i, j] = [0, 0];
  return parts?.flatMap(({added, removed, count}) => {
    const pairs = added || removed ? [] : Array.from({length: count}, (_, k) => [oldAt[i + k], nowAt[j + k]]);
    i += added ? 0 : count;
    j += removed ? 0 : count;
    return pairs;
  });
}

/**
 * Each edit replaces the lines [from, to) of the base. As in LineChanges.java, lines that only one text has are not compared.
 * Beyond the bounds, only unique lines are, or else none, so that some unchanged lines count as replaced.
 */
function edits(base, lines) {
  const counts = new Map();
  const [old, now] = [base, lines].map((texts, side) => texts.map(text => {
    const count = counts.get(text) ?? [0, 0];
    counts.set(text, count);
    count[side]++;
    // Equal lines share this array, which is faster to compare than their text.
    return count;
  }));
  const pairs = matches(old, now, ([inOld, inNew]) => inOld > 0 && inNew > 0)
    ?? matches(old, now, ([inOld, inNew]) => inOld === 1 && inNew === 1)
    ?? [];
  return [...pairs, [old.length, now.length]].flatMap(([to, end], i) => {
    let [from, start] = i > 0 ? pairs[i - 1].map(at => at + 1) : [0, 0];
    while (from < to && start < end && old[from] === now[start]) {
      from++;
      start++;
    }
    while (from < to && start < end && old[to - 1] === now[end - 1]) {
      to--;
      end--;
    }
    return from < to || start < end ? [{from, to, lines: lines.slice(start, end)}] : [];
  });
}

/** The base with the changes of both texts; false if they changed the same or adjacent lines. */
export function merge(base, mine, theirs) {
  const lines = linesOf(base);
  const all = [mine, theirs].flatMap(text => edits(lines, linesOf(text))).sort((a, b) => a.from - b.from);
  if (all.some((edit, i) => i > 0 && all[i - 1].to >= edit.from)) {
    return false;
  }
  return [...all, {from: lines.length, lines: []}]
    .flatMap((edit, i) => lines.slice(all[i - 1]?.to ?? 0, edit.from).concat(edit.lines))
    .join('');
}

const marked = (mark, lines) =>
  lines.flatMap(line => (line.endsWith('\n') ? [mark + line.slice(0, -1)] : [mark + line, '\\ No newline at end of file']));

/** The lines of a unified diff. */
export function diffLines(before, after) {
  const base = linesOf(before);
  let shift = 0;
  return edits(base, linesOf(after)).flatMap(({from, to, lines}, i, all) => {
    const startsHunk = i === 0 || from - all[i - 1].to > 2 * CONTEXT_LINES;
    const endsHunk = i === all.length - 1 || all[i + 1].from - to > 2 * CONTEXT_LINES;
    const start = startsHunk ? Math.max(0, from - CONTEXT_LINES) : all[i - 1].to;
    const heading = startsHunk ? [`@@ line ${start + shift + 1}`] : [];
    shift += lines.length - (to - from);
    return heading.concat(
      marked(' ', base.slice(start, from)),
      marked('-', base.slice(from, to)),
      marked('+', lines),
      marked(' ', base.slice(to, endsHunk ? to + CONTEXT_LINES : to)));
  });
}

const cached = [];

function cachedDiffLines(before, after) {
  let known = cached.find(each => each.before === before && each.after === after);
  if (!known) {
    known = {before, after, lines: diffLines(before, after)};
    cached.unshift(known);
    cached.length = Math.min(cached.length, CACHED_MAX);
  }
  return known.lines;
}

const CLASSES = {'+': 'added', '-': 'removed', '@': 'soft', '\\': 'soft'};

export function textDiff(before, after) {
  if (before === after) {
    return html`<p class="soft">The content is the same.</p>`;
  }
  const [lines, more] = firstOf(`lines ${before.length} ${after.length}`, cachedDiffLines(before, after), LINES_SHOWN, 'line');
  return html`
    <div class="diff">${lines.map(line => html`<div class=${CLASSES[line[0]] ?? ''}>${line}</div>`)}</div>
    ${more}`;
}
