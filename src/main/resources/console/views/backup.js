/* The continuous backup: the moments that it can restore, and the restore. */

import {html, nothing} from '../lib/lit-html/lit-html.js';
import {call, nullIf, Problem, send} from '../core/api.js';
import {localTime} from '../core/format.js';
import {monitor} from '../core/monitor.js';
import {link} from '../core/router.js';
import {may} from '../core/session.js';
import {ask} from '../ui/dialog.js';
import {acting, notify, warn} from '../ui/notice.js';
import {badge, button, callout, card, emptyState, facts, loaded, padded, statusBadge, textField} from '../ui/parts.js';

/** Returns what the continuous backup can restore, or null if the server has none. */
export const readBackup = () => call('GET', '/v1/admin/backups').catch(nullIf(404));

export function backupBadge(backup) {
  if (!backup) {
    return statusBadge('Not configured', 'warn');
  }
  return backup.error ? statusBadge('Failing', 'bad') : statusBadge('Continuous', 'good');
}

const isCluster = () => monitor.cluster?.members.length > 0;

export const mayRestore = () => may('administer') && !isCluster();

/** Asks for the ID of the store that a restore replaces. Resolves to the fields of the dialog, or to null. */
export async function confirmRestore(title, content) {
  const storeId = (await send('GET', '/v1/caller')).headers.get('Varve-Store-Id');
  const body = html`
    ${content}
    <p>The undone writes stay in the continuous backup, or else in a new checkpoint.</p>
    <p>To confirm, type the ID of the current store: <code>${storeId}</code></p>
    ${textField('Store ID', 'storeId', {isRequired: true})}`;
  const answer = await ask({title, body, confirm: 'Restore'});
  return answer && {...answer, storeId: answer.storeId.trim()};
}

export function reportRestore({revision, warnings}) {
  const text = `The store was restored to revision ${revision}.`;
  if (warnings) {
    warn([text, ...warnings].join(' '));
  } else {
    notify(text);
  }
}

async function restore(from, range, restored) {
  const answer = await confirmRestore('Restore the backup?', html`
    ${callout('bad', 'All keys go back to the chosen moment, and all later writes are undone.')}
    <p>Enter a time from ${localTime(range.fromTime)} to ${localTime(range.toTime)}, or a revision from
      ${range.fromRevision} to ${range.toRevision}. With neither, the last of these moments is restored.</p>
    <div class="fields">
      <label class="field narrow">Time <input name="time" type="datetime-local" step="1"></label>
      <label class="field">Revision <input name="revision" inputmode="numeric" pattern="[0-9]+" autocomplete="off"></label>
    </div>`);
  if (!answer) {
    return;
  }
  const {time, revision, storeId} = answer;
  if (time && revision) {
    throw Problem.of('Nothing was restored. Enter a time or a revision, not both.');
  }
  const to = time ? new Date(time).toISOString() : revision || String(range.toRevision);
  notify('The backup is being restored. This can take minutes.');
  reportRestore(await call('POST', '/v1/admin/backups/restore', {json: {storeId, from, to}}));
  restored();
}

function backupView(backup, restored) {
  if (!backup) {
    const hint = html`
      A lost disk would lose this store. Set <code>varve.backup.url</code> to an S3 bucket or a directory, and restart.
      The store can then be restored to any moment of the last seven days.`;
    return emptyState('backup', 'No continuous backup', hint);
  }
  const items = backup.stores.toReversed().flatMap(({storeId, current, ranges}) => ranges.toReversed().map(range => html`
    <li>
      <div class="grow">${facts({
        'Store': html`<code>${storeId}</code> ${current ? badge('Current', 'accent') : nothing}`,
        'Restorable from': localTime(range.fromTime),
        'Restorable to': localTime(range.toTime),
      })}</div>
      ${mayRestore() ? button('Restore to a time …', acting(() => restore(storeId, range, restored))) : nothing}
    </li>`));
  const empty = emptyState('backup', 'Nothing to restore yet', 'The first checkpoint has not been uploaded.');
  return html`
    ${padded(html`
      ${backup.error ? callout('bad', backup.error) : nothing}
      ${facts({'Location': html`<code>${backup.url}</code>`})}`)}
    ${items.length ? html`<ul class="jobs restorable">${items}</ul>` : empty}`;
}

/** `backup` is a `Resource` of `readBackup`. `restored` is called after the store was replaced. */
export function backupCard(backup, restored) {
  const advice = html`
    <p class="card-footer">
      ${isCluster() ? 'A running cluster cannot be restored: start a new cluster from the backup.' : nothing}
      A restore replaces all keys. To take back only some changes, undo them under <a href=${link('history')}>History</a>.
    </p>`;
  const state = backup.value === undefined ? nothing : backupBadge(backup.value);
  return card('Backup and restore', [loaded(backup, value => backupView(value, restored)), advice], state);
}
