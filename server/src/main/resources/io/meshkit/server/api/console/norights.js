// The page for a person whom the registry knows, but to whom no role is bound.

import {html} from './lit-html.js';
import {person, shell} from './format.js';
import {heading} from './parts.js';

const GROUPS_SHOWN_MAX = 20;

const GROUPS_PROBLEMS = {
  omitted: 'The provider has omitted your groups from the token, probably because you have too many. It can be set to send only those that are assigned to the registry.',
  not_text: 'The groups in your token are objects, which the registry ignores. The setting groups-claim can select one of their fields.',
};

const command = (...words) => html`<pre><code>${shell(['omnirelay', 'mesh', 'access', ...words])}</code></pre>`;
const grant = (...subject) => command('grant', ...subject, '--as', 'reader');

function groups({groups: names, groupsProblem}) {
  const others = names.length - GROUPS_SHOWN_MAX;
  return html`
    ${names.length ? html`<bdi>${names.slice(0, GROUPS_SHOWN_MAX).join(', ')}</bdi>${others > 0 ? `, and ${others} more` : ''}` : 'none'}
    ${GROUPS_PROBLEMS[groupsProblem] ? html`<p class="problem">${GROUPS_PROBLEMS[groupsProblem]}</p>` : ''}`;
}

export const NO_RIGHTS = {
  title: 'No access yet',
  answers: [],
  draw: (live, me) => html`
    ${heading('No access yet')}
    <p>The registry knows who you are, but nobody has given you a role. This page changes as soon as you have one.</p>
    <dl>
      <dt>You are</dt><dd><bdi>${person(me.principal, me.displayName)}</bdi></dd>
      <dt>Your groups</dt><dd>${groups(me)}</dd>
    </dl>
    <p>An administrator can let you read everything with:</p>
    ${me.method === 'token' ? command('bindings', 'create', '--principal', me.principal, '--role', 'mesh.read') : grant(me.principal)}
    ${me.groups.length ? html`<p>Or everyone in one of your groups, for example:</p>${grant('--group', me.groups[0])}` : ''}`,
};
