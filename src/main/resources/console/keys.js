/* All keys as a tree, and one of them with its value; now, or as they were. */

import {html, nothing} from './lib/lit-html/lit-html.js';
import {call, readNewestRevision, writeEntry} from './api.js';
import {ofParameter, ofText, toParameter} from './bytes.js';
import {EntryPane, fields} from './entry.js';
import {attempt, go, localTime, submit, notify, update} from './shell.js';
import {Tree} from './tree.js';

let at = {};
let tree = null;
let pane = null;
let isNew = false;

/** The revisions that can be read: from `oldest` to `newest`. */
let range = null;
let time = null;

export function open({prefix, key, revision, travel}) {
  const isOther = !tree || prefix !== at.prefix || revision !== at.revision;
  const isOtherKey = isOther || key !== at.key;
  at = {prefix, key, revision, travel};
  if (isOther) {
    readTree();
    readTime();
  }
  if (isOtherKey) {
    showKey();
  }
  if (!travel) {
    range = null; // there are more revisions the next time
  } else if (!range) {
    readRange();
  }
}

export function close() {
  tree = null; // what it shows may be of another caller by then
}

function readTree() {
  tree = new Tree({
    prefix: ofParameter(at.prefix),
    revision: at.revision,
    key: at.key === undefined ? undefined : ofParameter(at.key),
    choose: key => move({key: toParameter(key)}),
  });
}

function showKey() {
  isNew = false;
  pane = at.key === undefined ? null : new EntryPane(ofParameter(at.key), at.revision, changed);
}

/** After a key was written, or deleted if it is null. */
function changed(key) {
  readTree();
  if (key === null) {
    move({key: undefined});
  } else if (toParameter(key) === at.key) {
    showKey();
  } else {
    move({key: toParameter(key)});
  }
  update();
}

function move(to) {
  go('keys', {...at, ...to});
}

function readRange() {
  attempt(async () => {
    const newest = await readNewestRevision();
    // A caller who may not read the status learns only from a read that a revision was pruned.
    const oldest = await call('GET', '/v1/status').then(status => Math.min(...status.retention.rules.map(rule => rule.oldestRevision)), () => 0);
    range = {oldest: Math.max(1, oldest), newest};
  });
}

function readTime() {
  time = null;
  if (at.revision) {
    // The log may have been trimmed past this commit, and then its time is not known.
    call('GET', `/v1/revisions/${at.revision}`).then(commit => {
      time = commit.time;
      update();
    }, () => {});
  }
}

async function create({name, text, contentType}) {
  const key = ofText(name);
  try {
    await writeEntry(key, {value: ofText(text), contentType}, null);
  } catch (problem) {
    if (problem.body?.code === 'PRECONDITION_FAILED') {
      notify('The key already exists.', 'Show it', () => changed(key));
      return;
    }
    throw problem;
  }
  changed(key);
  notify('Saved.');
}

function travelBar() {
  if (!at.travel) {
    return nothing;
  }
  const revision = at.revision ?? range?.newest;
  return html`
    <section class="travel" aria-label="Time travel">
      ${range ? html`
        <label>Revision ${revision}
          <input type="range" min=${range.oldest} max=${range.newest} .value=${String(revision)}
                 @change=${event => move({revision: event.target.value})}></label>` : nothing}
      <form class="bar" @submit=${submit(({moment}) => travelTo(moment))}>
        <label>Time <input type="datetime-local" name="moment" step="1" required></label>
        <button>Go to time</button>
        <button type="button" @click=${() => move({revision: undefined, travel: undefined})}>Back to now</button>
      </form>
    </section>`;
}

/** Finds the revision of a time, which the service knows. */
async function travelTo(moment) {
  const page = await call('GET', '/v1/entries', {
    query: {at: new Date(moment).toISOString(), limit: 1, keysOnly: true, prefix: at.prefix},
  });
  move({revision: page.revision});
}

export function template() {
  return html`
    <h1>Keys</h1>
    <form class="bar" role="search" @submit=${submit(({prefix}) => move({prefix, key: undefined}))}>
      <label>Prefix <input name="prefix" type="search" .value=${at.prefix ?? ''} autocomplete="off" spellcheck="false"></label>
      <button>Show</button>
      ${at.revision ? nothing : html`
        <button type="button" @click=${() => {
          isNew = true;
          update();
        }}>New key</button>`}
      ${at.travel ? nothing : html`<button type="button" @click=${() => move({travel: 1})}>Time travel</button>`}
    </form>
    ${travelBar()}
    ${at.revision ? html`
      <p class="past">Viewing the past: revision ${at.revision}${time ? `, ${localTime(time)}` : ''}. This view is read-only.</p>` : nothing}
    <div class="panes">
      <div class="tree">${tree.template(at.key === undefined ? undefined : ofParameter(at.key))}</div>
      ${isNew ? newKey() : pane?.template() ?? html`<p class="empty">Select a key to see its value.</p>`}
    </div>`;
}

function newKey() {
  return html`
    <form aria-label="New key" @submit=${submit(create)}>
      <h2>New key</h2>
      <label>Key <input name="name" required .value=${at.prefix ?? ''} autocomplete="off" spellcheck="false"></label>
      ${fields()}
      <div class="bar"><button class="main">Save</button>
        <button type="button" @click=${() => {
          isNew = false;
          update();
        }}>Cancel</button></div>
    </form>`;
}
