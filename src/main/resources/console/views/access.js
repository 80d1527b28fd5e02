/* Who the caller is and what they may do; for administrators, the audit log. */

import {html, nothing} from '../lib/lit-html/lit-html.js';
import {call} from '../core/api.js';
import {toParameter} from '../core/bytes.js';
import {localTime, sentenceCase} from '../core/format.js';
import {Resource} from '../core/render.js';
import {link} from '../core/router.js';
import {grantedRanges, may, session} from '../core/session.js';
import {authorBadge, badge, card, emptyState, iconButton, loaded, pageHeader, rangeName, table} from '../ui/parts.js';

const MEANINGS = {
  observe: 'Status and metrics',
  operate: 'Maintenance, checkpoints and holds',
  administer: 'Restores, cluster members and the audit log',
};

let audit = null;

export function open() {
  audit = may('administer') ? new Resource(() => call('GET', '/v1/admin/audit')) : null;
}

export function rightsCard() {
  const rangeLink = range => html`
    <div><a href=${link('keys', {prefix: toParameter(range.start)})}>${rangeName(range)}</a></div>`;
  const row = ({action}) => [badge(sentenceCase(action)), MEANINGS[action] ?? grantedRanges(action).map(rangeLink)];
  const rights = table('Your rights', ['Action', 'Scope'], session.caller.actions.map(row));
  return card('Your rights', rights, authorBadge(session.caller.name));
}

function auditTable({lines}) {
  const row = ({time, who, from, method, path, status, code}) => [
    localTime(time),
    who ?? '–',
    from,
    html`<code class="cut">${method} ${path}</code>`,
    badge(`${status} ${code ?? ''}`, status < 400 ? 'good' : 'bad'),
  ];
  const empty = emptyState('access', 'Nothing yet', 'Administrative calls and refused requests appear here.');
  return table('Audit log entries', ['Time', 'Caller', 'Address', 'Request', 'Status'], lines.map(row), empty);
}

export function template() {
  const refresh = iconButton('Refresh', 'refresh', () => audit.reload());
  return html`
    ${pageHeader('Access', 'The console has exactly the rights of its user.')}
    ${rightsCard()}
    ${audit ? card('Audit log', loaded(audit, auditTable), refresh) : nothing}`;
}
