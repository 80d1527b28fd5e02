/* The versions of a key, and how two of them differ. */

import {html, nothing} from './lib/lit-html/lit-html.js';
import {diffLines} from './lib/diff/lib/index.mjs';
import {call, readEntry, readHistory, writeEntry} from './api.js';
import {ofParameter, toHex, toLine, toParameter, toText} from './bytes.js';
import {attempt, go, link, localTime, submit, notify, update} from './shell.js';

let key = null;
let versions = [];
let hasMore = false;

/** The revisions of the two versions that are compared. */
let newer = null;
let older = null;

/** Labels by revision, as far as the log has them. */
let labels = new Map();

export function open(parameters) {
  const next = parameters.key === undefined ? null : ofParameter(parameters.key);
  if (next !== key || next === null) {
    key = next;
    read();
  }
}

export function close() {
  key = null;
}

function read() {
  versions = [];
  labels = new Map();
  newer = null;
  older = null;
  hasMore = false;
  if (key !== null) {
    attempt(loadMore);
  }
}

async function loadMore() {
  const asked = key;
  const history = await readHistory(key, versions.at(-1)?.revision);
  if (key !== asked) {
    return;
  }
  versions = [...versions, ...history.versions];
  hasMore = history.more ?? false;
  newer ??= versions[0]?.revision;
  older ??= versions[1]?.revision;
  readLabels(history.versions);
}

/** Reads them from the newest version on, until one is older than the log. */
async function readLabels(read) {
  for (const {revision} of read) {
    const commit = await call('GET', `/v1/revisions/${revision}`).catch(() => null);
    if (!commit?.operations) {
      return;
    }
    labels.set(revision, commit.label ?? commit.transactionId);
    update();
  }
}

async function restore(version) {
  const restored = key; // a person may go on to another one meanwhile
  const now = await readEntry(restored);
  const expiresAt = Date.parse(version.expiresAt) > Date.now() ? version.expiresAt : undefined;
  await writeEntry(restored, {...version, expiresAt}, now?.tag ?? null);
  read();
  notify(`The value of revision ${version.revision} was restored as a new version.`);
}

function textOf(revision) {
  const version = versions.find(each => each.revision === revision);
  return !version || version.deleted ? '' : toText(version.value) ?? toHex(version.value);
}

function comparison() {
  if (!older || !newer) {
    return nothing;
  }
  const parts = diffLines(textOf(older), textOf(newer), {maxEditLength: 2000});
  return html`
    <section aria-label="Comparison">
      <h2>Revision ${older} → ${newer}</h2>
      <pre class="value diff" tabindex="0" aria-label="Differences">${parts
        ? parts.map(part => part.added ? html`<ins>${part.value}</ins>` : part.removed ? html`<del>${part.value}</del>` : part.value)
        : 'The versions differ too much to show a diff.'}</pre>
    </section>`;
}

function row(version) {
  const {revision} = version;
  const pick = (name, chosen, set) => html`
    <td><input type="radio" name=${name} aria-label=${`${name} version: revision ${revision}`} .checked=${revision === chosen}
               @change=${() => {
                 set();
                 update();
               }}></td>`;
  return html`
    <tr>
      ${pick('older', older, () => older = revision)}
      ${pick('newer', newer, () => newer = revision)}
      <td><a href=${link('keys', {key: toParameter(key), revision})}>${revision}</a></td>
      <td>${version.time ? localTime(version.time) : nothing}</td>
      <td class="words">${version.author ?? nothing}</td>
      <td class="words">${version.message ?? nothing}</td>
      <td class="words">${labels.get(revision) ?? nothing}</td>
      <td class="cut">${version.deleted ? html`<em>deleted</em>` : toLine(version.value.slice(0, 100))}</td>
      <td>${version.deleted || version === versions[0] ? nothing
        : html`<button @click=${() => attempt(() => restore(version))}>Restore</button>`}</td>
    </tr>`;
}

export function template() {
  return html`
    <h1>History</h1>
    <form class="bar" @submit=${submit(({name}) => go('history', {key: name}))}>
      <label>Key <input name="name" required .value=${key === null ? '' : toParameter(key)} autocomplete="off" spellcheck="false"></label>
      <button>Show</button>
      ${key === null ? nothing : html`<a href=${link('keys', {key: toParameter(key)})}>Value</a>`}
    </form>
    ${versions.length ? html`
      <div class="scroll" role="region" tabindex="0" aria-label="Versions"><table class="versions">
        <thead><tr><th>Older</th><th>Newer</th><th>Revision</th><th>Time</th><th>Author</th><th>Message</th><th>Label</th><th>Value</th><th><span class="hidden">Restore</span></th></tr></thead>
        <tbody>${versions.map(row)}</tbody>
      </table></div>
      ${hasMore ? html`<button @click=${() => attempt(loadMore)}>Older versions</button>` : nothing}
      ${comparison()}` : html`<p class="empty">${key === null ? 'Enter a key to see its versions.' : 'This key has no versions.'}</p>`}`;
}
