/* Templates that several views use. */

import {html, nothing} from './lib/lit-html/lit-html.js';

export function table(title, head, rows) {
  return html`
    <h2>${title}</h2>
    ${rows.length ? html`<div class="scroll" role="region" tabindex="0" aria-label=${title}><table>
      <thead><tr>${head.map(name => html`<th>${name}</th>`)}</tr></thead>
      <tbody>${rows.map(cells => html`<tr>${cells.map(cell => html`<td>${cell ?? nothing}</td>`)}</tr>`)}</tbody>
    </table></div>` : html`<p class="empty">None.</p>`}`;
}

/** Shows the fields of `values` side by side. Those that are null or undefined are left out. */
export function facts(values) {
  const given = Object.entries(values).filter(([, value]) => value !== undefined && value !== null);
  return html`<dl class="facts">${given.map(([name, value]) => html`<div><dt>${name}</dt><dd>${value}</dd></div>`)}</dl>`;
}

/** The field `ttl` of a form that creates a hold. */
export function holdTimeField() {
  return html`
    <label>Duration <select name="ttl"><option value="PT1H">1 hour</option><option value="PT24H">1 day</option><option value="PT168H">1 week</option></select></label>`;
}
