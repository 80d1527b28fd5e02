/* One folder: its size, its first keys, and what can be done with all of them. */

import {html, nothing} from '../lib/lit-html/lit-html.js';
import {call} from '../core/api.js';
import {toParameter} from '../core/bytes.js';
import {counted} from '../core/format.js';
import {Resource} from '../core/render.js';
import {link} from '../core/router.js';
import {may} from '../core/session.js';
import {countKeys, deleteRange, prefixRange, readEntries} from '../core/store.js';
import {ask} from '../ui/dialog.js';
import {acting, notify} from '../ui/notice.js';
import {badge, button, card, emptyState, keyName, linkButton, loaded, table, timeView} from '../ui/parts.js';
import {preview} from '../ui/value.js';
import {undoDeletion} from './revert.js';

const LISTED_KEYS = 20;

export class FolderPane {
  #prefix;
  #range;
  #page;
  #entries;
  #count;

  constructor(prefix, page) {
    this.#prefix = prefix;
    this.#range = prefixRange(prefix);
    this.#page = page;
    this.#entries = new Resource(() => readEntries(this.#range, {limit: LISTED_KEYS, revision: page.revision}));
    this.#count = new Resource(() => countKeys(this.#range, page.revision));
  }

  async #delete() {
    const [count, limits] = await Promise.all([countKeys(this.#range), call('GET', '/v1/limits')]);
    const keys = counted(count, 'key');
    const body = html`
      <p>This deletes every key with the prefix ${keyName(this.#prefix)} in one commit: ${keys} at the moment.</p>
      ${count > limits.transactionOperations
        ? html`<p>That is too many for Undo. Only <code>varve revert --in-parts</code> can bring them back.</p>`
        : nothing}`;
    if (!await ask({title: 'Delete this folder?', body, confirm: `Delete ${keys}`})) {
      return;
    }
    const deletion = await deleteRange(this.#range);
    this.#page.changed({});
    const undo = {label: 'Undo', run: () => this.#undo(deletion.revision)};
    notify(`Deleted ${counted(deletion.keys, 'key')}.`, deletion.keys ? undo : undefined);
  }

  async #undo(revision) {
    await undoDeletion(this.#prefix, revision);
    this.#page.changed({folder: this.#prefix});
  }

  #actions() {
    const prefix = toParameter(this.#prefix);
    const isWritable = !this.#page.revision && may('write', this.#range);
    const deletion = button('Delete folder', acting(() => this.#delete()), {iconName: 'delete', kind: 'danger'});
    return html`
      ${linkButton('Filter', this.#page.link({prefix, folder: undefined}), 'search')}
      ${linkButton('Watch', link('live', {prefix}), 'live')}
      ${isWritable ? deletion : nothing}`;
  }

  #list({entries, nextPageToken}) {
    const row = ({key, value, expiresAt}) => [
      html`<a class="cut" href=${this.#page.link({key: toParameter(key), folder: undefined})}>
        ${keyName(key.slice(this.#prefix.length) || key)}</a>`,
      html`<code class="cut">${preview(value)}</code>`,
      expiresAt ? timeView(expiresAt) : html`<span class="note">Never</span>`,
    ];
    const empty = emptyState('folder', 'This folder is empty');
    return html`
      ${table('Keys of this folder', ['Key', 'Value', 'Expires'], entries.map(row), empty)}
      ${nextPageToken ? html`<p class="card-footer">These are the first ${entries.length} keys.</p>` : nothing}`;
  }

  template() {
    const count = this.#count.value;
    const title = html`${keyName(this.#prefix)} ${count === undefined ? nothing : badge(counted(count, 'key'))}`;
    return card(title, loaded(this.#entries, page => this.#list(page)), this.#actions());
  }
}
