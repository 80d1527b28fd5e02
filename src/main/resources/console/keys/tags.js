/* The tags of a prefix: named states to travel to, and the way to set and delete them. */

import {html, nothing} from '../lib/lit-html/lit-html.js';
import {ofJson, toLine} from '../core/bytes.js';
import {Resource} from '../core/render.js';
import {may} from '../core/session.js';
import {deleteTag, prefixRange, readTags, setTag} from '../core/store.js';
import {ask} from '../ui/dialog.js';
import {acting, notify} from '../ui/notice.js';
import {button, prefixName, textField} from '../ui/parts.js';

export class Tags {
  #prefix;
  #travel;
  #tags;

  /** `travel` is called with the revision and the prefix of the tag that the user chooses. */
  constructor(prefix, travel) {
    this.#prefix = prefix;
    this.#travel = travel;
    this.#tags = new Resource(async () =>
      (await readTags(prefixRange(prefix))).map(tag => ({...tag, prefix: ofJson(tag.prefix ?? '')})));
  }

  async #create(revision) {
    const body = html`
      <p>The tag keeps ${prefixName(this.#prefix)} as ${revision ? `of revision ${revision}` : 'it is now'}, until you delete the tag.</p>
      ${textField('Name', 'name', {placeholder: 'release-41', isRequired: true})}
      ${textField('Message', 'message')}`;
    const answer = await ask({title: 'Tag this state', body, confirm: 'Tag', kind: 'primary'});
    if (answer) {
      await setTag(answer.name, this.#prefix, revision, answer.message);
      notify(`Tagged as ${answer.name}.`);
      await this.#tags.reload();
    }
  }

  async #delete({name, prefix}) {
    const body = html`<p>Prune may then remove this state of ${prefixName(prefix)}.</p>`;
    if (await ask({title: `Delete the tag ${name}?`, body, confirm: 'Delete'})) {
      await deleteTag(name, prefix);
      await this.#tags.reload();
    }
  }

  #chooser(tags, shown) {
    const choose = event => {
      const {revision, prefix} = tags[event.target.selectedIndex - 1];
      this.#travel(revision, prefix.length > this.#prefix.length ? prefix : this.#prefix);
    };
    const option = tag => html`
      <option .selected=${tag === shown}>
        ${tag.name}${tag.prefix === this.#prefix ? '' : ` (${toLine(tag.prefix) || 'all keys'})`}${tag.incomplete ? ', incomplete' : ''}
      </option>`;
    return html`
      <label><span class="hidden">Go to tag</span>
        <select @change=${choose}><option disabled .selected=${!shown}>Go to tag</option>${tags.map(option)}</select>
      </label>`;
  }

  /** `revision` is undefined in the present. */
  template(revision) {
    const tags = this.#tags.value ?? [];
    const shown = tags.find(tag => tag.revision === revision);
    return html`
      <div class="bar">
        ${tags.length ? this.#chooser(tags, shown) : nothing}
        ${may('write', prefixRange(this.#prefix)) ? button('Tag this state …', acting(() => this.#create(revision))) : nothing}
        ${shown && may('write', prefixRange(shown.prefix)) ? button('Delete tag …', acting(() => this.#delete(shown))) : nothing}
      </div>`;
  }
}
