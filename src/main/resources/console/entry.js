/* One key: what it holds, and what can be done with it. */

import {html, nothing} from './lib/lit-html/lit-html.js';
import {deleteEntry, readEntry, writeEntry} from './api.js';
import {ofText, toLine, toParameter, toText} from './bytes.js';
import {attempt, link, localTime, submit, notify, update} from './shell.js';
import {valueView} from './value.js';

export class EntryPane {
  /**
   * Reads a key at a revision, or now. `changed` is called after each change, with the key, or with
   * null if it is gone.
   */
  constructor(key, revision, changed) {
    this.key = key;
    this.revision = revision;
    this.changed = changed;
    this.state = 'reading';
    this.read();
  }

  read() {
    return attempt(async () => {
      try {
        this.entry = await readEntry(this.key, this.revision);
        this.state = 'shown';
      } catch (problem) {
        this.state = 'failed';
        throw problem;
      }
    });
  }

  async save({text, contentType}, tag) {
    const written = {...this.entry, value: ofText(likeBefore(text, this.entry)), contentType};
    try {
      await writeEntry(this.key, written, tag);
    } catch (problem) {
      if (problem.body?.code !== 'PRECONDITION_FAILED') {
        throw problem;
      }
      this.mine = {text, contentType};
      this.entry = await readEntry(this.key);
      this.state = 'conflict';
      return;
    }
    this.changed(this.key);
    notify('Saved.');
  }

  async delete() {
    const {entry, key, changed} = this;
    await deleteEntry(key, entry.tag);
    changed(null);
    notify(`${toLine(key)} was deleted.`, 'Undo', () => attempt(async () => {
      await writeEntry(key, entry, null);
      changed(key);
    }));
  }

  template() {
    return html`
      <article aria-label="Entry">
        <h2><bdi>${toLine(this.key)}</bdi></h2>
        ${this.content()}
      </article>`;
  }

  content() {
    if (this.state === 'reading') {
      return html`<p class="note">Loading …</p>`;
    }
    if (this.state === 'failed') {
      return html`<p class="empty">The key could not be loaded.</p>`;
    }
    if (this.state === 'conflict') {
      return this.conflict();
    }
    if (!this.entry) {
      return html`<p class="empty">There is no such key${this.revision ? ` at revision ${this.revision}` : ''}.</p>`;
    }
    return this.state === 'edited' ? this.editor() : this.details();
  }

  details() {
    const {entry} = this;
    const isText = toText(entry.value) !== null;
    return html`
      <div class="bar">
        ${this.revision ? nothing : html`
          <button ?disabled=${!isText} title=${isText ? nothing : 'Binary values cannot be edited here.'} @click=${() => this.edit()}>Edit</button>
          <button @click=${() => attempt(() => this.delete())}>Delete</button>`}
        <a href=${link('history', {key: toParameter(this.key)})}>History</a>
      </div>
      <p class="note">Revision ${entry.revision}${entry.expiresAt ? `, expires ${localTime(entry.expiresAt)}` : nothing}</p>
      ${valueView(entry, this.form, form => {
        this.form = form;
        update();
      })}`;
  }

  edit() {
    this.state = 'edited';
    update();
  }

  editor() {
    return html`
      <form @submit=${submit(fields => this.save(fields, this.entry.tag))}>
        ${fields(toText(this.entry.value), this.entry.contentType ?? '')}
        <div class="bar">
          <button class="main">Save</button>
          <button type="button" @click=${() => {
            this.state = 'shown';
            update();
          }}>Cancel</button>
        </div>
      </form>`;
  }

  conflict() {
    const theirs = this.entry;
    return html`
      <p>${theirs
        ? `Another client changed this key, at revision ${theirs.revision}. Nothing is overwritten yet.`
        : 'Another client deleted this key.'}</p>
      <div class="beside">
        <section><h3>Stored now</h3><pre class="value" tabindex="0" aria-label="Stored value">${
          theirs ? toText(theirs.value) ?? toLine(theirs.value) : nothing}</pre></section>
        <section><h3>Yours</h3><pre class="value" tabindex="0" aria-label="Your value">${this.mine.text}</pre></section>
      </div>
      <div class="bar">
        <button @click=${() => attempt(() => this.save(this.mine, theirs?.tag ?? null))}>Save yours</button>
        <button @click=${() => this.changed(theirs && this.key)}>Discard yours</button>
      </div>`;
  }
}

/** A text field has no other line ends than \n: those of the value come back. */
function likeBefore(text, entry) {
  const before = entry && toText(entry.value);
  return before && /\r\n/.test(before) && !/(^|[^\r])\n/.test(before) ? text.replaceAll(/\r?\n/g, '\r\n') : text;
}

/** What a person writes for a value. */
export function fields(text = '', contentType = 'text/plain') {
  return html`
    <label>Value <textarea name="text" rows="12" spellcheck="false" .value=${text}></textarea></label>
    <label>Content type <input name="contentType" .value=${contentType ?? ''} autocomplete="off"></label>`;
}
