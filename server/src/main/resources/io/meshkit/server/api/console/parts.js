// Parts that several views have in common.

import {live as inPage} from './directives/live.js';
import {repeat} from './directives/repeat.js';
import {html} from './lit-html.js';
import {hasView} from './rights.js';
import {link, place, replace} from './shell.js';

/** A link into a view, or only its text if the viewer does not have that view. */
export const linkTo = (view, parameters, text) => (hasView(view, parameters) ? html`<a href=${link(view, parameters)}>${text}</a>` : text);

/** @param isLimited whether the viewer's rights limit the records that the view shows */
export const heading = (title, isLimited = false) => html`
  <div class="heading"><h1>${title}</h1>${isLimited ? html`<p class="soft limited">Only the records that you have access to are shown.</p>` : ''}</div>`;

/** A row of a description list, unless its value is empty. */
export const field = (title, value) => (value ? html`<dt>${title}</dt><dd>${value}</dd>` : '');

/**
 * A menu for one parameter of the address, which it always shows.
 *
 * @param options pairs of a value and its title; the first is for the empty value
 * @param more what else a choice changes in the address
 */
export function choice(name, label, options, more = {}) {
  const chosen = place().parameters[name] ?? '';
  const all = options.some(([value]) => value === chosen) ? options : [...options, [chosen, chosen]];
  // The address can change back before a choice is drawn, so the value is compared with the page, not with the last one drawn.
  return html`
    <select aria-label=${label} @change=${e => replace({[name]: e.target.value, ...more})}>
      ${repeat(all, ([value]) => value, ([value, title]) => html`<option value=${value} .selected=${inPage(value === chosen)}>${title}</option>`)}
    </select>`;
}

/** For an address that the viewer has typed or was sent. */
export const noAccess = what => html`<p>Your access does not include ${what}. <a href=${link('access')}>See what it includes.</a></p>`;

/** A watch is refused only if the viewer's rights were reduced after the page was loaded. */
export const accessEnded = live => (live.state === 'refused'
  ? html`<p class="problem banner">Your access has changed, so these records are not being updated.</p>` : '');

/** During an upgrade, a member of an earlier release can take over, which does not know all that this page asks for. */
export const OTHER_RELEASE = html`<p class="problem banner">The member that answers seems to run another release than this page. Reload the page.</p>`;

export const otherRelease = live => (live.problem?.code === 'INVALID_REQUEST' ? OTHER_RELEASE : '');

/** A map, which is closed at first so that it does not push the table off the screen. */
export function mapSection(title, legend, canvas) {
  const isOpen = place().parameters.map === 'yes';
  return html`
    <details class="maps" .open=${isOpen} @toggle=${e => e.target.open !== isOpen && replace({map: isOpen ? '' : 'yes'})}>
      <summary>${title}</summary>
      ${isOpen ? html`<p class="soft">${legend}</p><div class="map">${canvas}<div id="tip" class="tip" hidden></div></div>` : ''}
    </details>`;
}
