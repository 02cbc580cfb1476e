// The viewer's own approval requests, open and rejected.

import {html} from './lit-html.js';
import {activity} from './activities.js';
import {query} from './api.js';
import {ago, person, plural} from './format.js';
import {linkTo} from './parts.js';
import {isMe} from './rights.js';

export const reviewsPath = parameters => `meshkit/approvals:review?${query({withRejections: true, ...parameters})}`;

/** The names of the records that a request would change. */
export const recordsOf = (approval, kind) => (approval.bases ?? []).filter(base => (kind ? base.kind === kind : base.kind !== 'access_end')).map(base => base.name);

/** The viewer's requests for that record that can still be applied. */
export const openRequests = (found, name, kind) => (found?.reviews ?? [])
    .filter(({approval, problem}) => isMe(approval.requester) && !problem && recordsOf(approval, kind).includes(name));

export const openRequest = ({approval: {id, verb}, approvalsMissing: missing}) => html`
  Your request ${linkTo('approvals', {q: id}, id)} to ${activity(verb)} ${missing ? `is waiting for ${plural(missing, 'approval')}` : 'is approved, and you can apply it'}.`;

export const rejection = ({approval, rejectedBy, rejectedByName, rejectedAt, reason}) => html`
  Your request ${approval.id} to ${activity(approval.verb)}${recordsOf(approval).length ? ` (${recordsOf(approval).slice(0, 3).join(', ')})` : ''}
  was rejected by ${person(rejectedBy, rejectedByName)} ${ago(rejectedAt)}${reason ? html`: <bdi>${reason}</bdi>` : ', without a reason.'}`;
