/* Who the caller is, and what the caller may do. */

import {html, nothing} from './lib/lit-html/lit-html.js';
import {call, isSignedIn, signIn} from './api.js';
import {ofJson, toLine, toParameter} from './bytes.js';
import {discover} from './chain.js';
import {attempt, link, localTime, submit, notify} from './shell.js';

let caller = null;
let audit = null;

export function open() {
  attempt(read);
}

async function read() {
  audit = null;
  caller = null;
  caller = await call('GET', '/v1/caller');
  if (caller.actions.some(({action}) => action === 'administer')) {
    audit = (await call('GET', '/v1/admin/audit')).lines;
  }
}

async function enter({token}, form) {
  signIn(token.trim());
  form.reset();
  try {
    await read();
  } catch (problem) {
    signIn(null);
    throw problem;
  }
  await discover();
  notify(`Signed in as ${caller.name}.`);
}

/** Forgets the token, and all that was read with it. */
function signOut() {
  location.reload();
}

function rangeView({start, end}) {
  const text = key => toLine(ofJson(key));
  if (start === undefined && end === undefined) {
    return 'all keys';
  }
  const from = start === undefined ? 'the first key' : text(start);
  const name = html`<bdi>${from}</bdi> up to <bdi>${end === undefined ? 'the last key' : text(end)}</bdi>`;
  return start === undefined ? name : html`<a href=${link('keys', {prefix: toParameter(ofJson(start))})}>${name}</a>`;
}

function rights() {
  return html`
    <h2>${caller.name}</h2>
    <ul>${caller.actions.map(({action, ranges}) => html`
      <li><strong>${action}</strong>${ranges?.map((range, i) => html`${i ? ',' : ':'} ${rangeView(range)}`)}</li>`)}</ul>`;
}

export function template() {
  return html`
    <h1>Access</h1>
    ${caller ? rights() : nothing}
    ${isSignedIn() ? html`<button @click=${signOut}>Sign out</button>` : html`
      <form class="bar" @submit=${submit(enter)}>
        <label>Token <input name="token" type="password" required autocomplete="off"></label>
        <button class="main">Sign in</button>
      </form>
      <p class="note">The token is not stored: sign in again after a reload.</p>`}
    ${audit ? html`
      <h2>Audit log</h2>
      <div class="scroll" role="region" tabindex="0" aria-label="Audit log entries"><table>
        <thead><tr><th>Time</th><th>Caller</th><th>Address</th><th>Request</th><th>Status</th></tr></thead>
        <tbody>${audit.map(line => html`
          <tr><td>${localTime(line.time)}</td><td>${line.who ?? '–'}</td><td>${line.from}</td>
            <td class="cut">${line.method} ${line.path}</td><td>${line.status} ${line.code ?? ''}</td></tr>`)}</tbody>
      </table></div>` : nothing}`;
}
