// Tells people in a region that only follows where changes are made.

import {html} from './lit-html.js';

const consoleOf = ({host, httpsPort}) => `https://${host.includes(':') ? `[${host}]` : host}:${httpsPort}/console${location.hash}`;

/** @param primary its region and nodes */
export const elsewhere = ({region, nodes}) => html`
  <p>Changes are accepted only in the primary region, <b>${region}</b>. Run <code>omnirelay console</code> with its context${nodes
    .filter(node => node.httpsPort)
    .map((node, index) => html`${index ? ', ' : ', or open this page on its '}<a href=${consoleOf(node)}>${node.node}</a>`)}.</p>`;
