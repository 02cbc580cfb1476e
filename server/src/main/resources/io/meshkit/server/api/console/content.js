// The content and the release of a config document.

import {count, span} from './format.js';

const LIST = new Intl.ListFormat('en-GB');

export const EXTENSIONS = {yaml: 'yaml', json: 'json', properties: 'properties', text: 'txt', structured: 'json'};

export const pathOf = name => `meshkit/config/${encodeURIComponent(name)}`;

export const formatOf = config => config.text?.format ?? 'structured';

export const textOf = config => (config.text ? config.text.content : `${JSON.stringify(config.document ?? {}, null, 2)}\n`);

/** The numbers of the listed versions whose content the purge would remove, or with `isCovered` false would keep. */
export const numbersOf = ({revisions}, versions, isCovered = true) => versions
    .filter(each => !each.purged && !each.deleted && revisions.some(({first, last}) => first <= each.revision && each.revision <= last) === isCovered)
    .map(each => count(each.version));

/** False for a version that was purged. */
export const hasContent = config => Boolean(config.text ?? config.document);

const sortKeys = (key, value) => (value?.constructor === Object ? Object.fromEntries(Object.keys(value).sort().map(name => [name, value[name]])) : value);

/** The order of the keys in a structured document has no meaning. */
export const isSameContent = (one, other) => one.text?.content === other.text?.content
    && JSON.stringify(one.document, sortKeys) === JSON.stringify(other.document, sortKeys);

export const isReleasing = config => config?.release?.state === 'running';

export const candidateOf = config => ({text: config.candidateText, document: config.candidateDocument});

/** A release changes the record's revision, but not that of its current version. */
export const currentRevision = config => (config?.release?.current ?? config?.meta)?.modRevision;

/** The names and labels of the instances that get the candidate first. The registry adds further names of its own. */
export const firstInstances = ({plan, addedToPlan = 0}) => [
  ...plan.instances.slice(0, plan.instances.length - addedToPlan),
  ...Object.entries(plan.labels).map(pair => pair.join('=')),
];

export function describePlan(release) {
  const {percentages, wait} = release.plan;
  const first = firstInstances(release);
  const steps = [
    first.length && `the instances ${first.join(', ')}`,
    percentages.length && `${LIST.format(percentages.map(String))} % of the instances`,
  ].filter(Boolean).join(', and then to ');
  return `It goes to ${steps}, with a wait of ${span(parseFloat(wait))} at each step. ${
    percentages.at(-1) === 100 ? 'It is then promoted.' : 'It then stays until someone promotes, widens or aborts it.'}`;
}
