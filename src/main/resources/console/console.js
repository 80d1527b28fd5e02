/* The page: its views, and what is around them. */

import {html, nothing, render} from './lib/lit-html/lit-html.js';
import {isSignedIn} from './api.js';
import {link, notice, place, start, notify, update} from './shell.js';
import * as access from './access.js';
import * as chain from './chain.js';
import * as history from './history.js';
import * as keys from './keys.js';
import * as live from './live.js';
import * as operate from './operate.js';
import * as transaction from './transaction.js';

/**
 * Each has `open` with the parameters of its address, `close` if it goes on by itself, `isOffered` if not every
 * service has it, and `template`.
 */
const VIEWS = new Map([
  ['keys', {title: 'Keys', ...keys}],
  ['history', {title: 'History', ...history}],
  ['transaction', {title: 'Transaction', ...transaction}],
  ['live', {title: 'Live', ...live}],
  ['chain', {title: 'Chain', ...chain}],
  ['operate', {title: 'Operate', ...operate}],
  ['access', {title: 'Access', ...access}],
]);

let current = null;

function follow() {
  const next = VIEWS.get(place.view) ?? VIEWS.get('keys');
  if (current !== next) {
    current?.close?.();
  }
  current = next;
  document.title = `${current.title} – Varve`;
  current.open(place.parameters);
}

function navigation() {
  return html`
    <header>
      <a class="skip" href="#main" @click=${skip}>Skip to content</a>
      <strong>Varve</strong>
      <nav aria-label="Views">
        ${[...VIEWS].filter(([, view]) => view.isOffered?.() ?? true).map(([name, view]) => html`
          <a href=${link(name)} aria-current=${view === current ? 'page' : nothing}>${view.title}</a>`)}
      </nav>
      <span class="who">${isSignedIn() ? 'Signed in' : nothing}</span>
    </header>`;
}

function skip(event) {
  event.preventDefault();
  document.querySelector('main').focus();
}

function noticeBar() {
  if (!notice) {
    return nothing;
  }
  const act = () => {
    const {action} = notice;
    notify(null);
    action();
  };
  return html`
    <p class=${notice.isProblem ? 'notice problem' : 'notice'}>
      <span>${notice.text} ${notice.code ? html`<code>${notice.code}</code>` : nothing}</span>
      ${notice.action ? html`<button @click=${act}>${notice.label}</button>` : nothing}
      <button class="quiet" aria-label="Close this message" @click=${() => notify(null)}>×</button>
    </p>`;
}

start(
  () => render(html`
    ${navigation()}
    <div role="status">${noticeBar()}</div>
    <main tabindex="-1">${current.template()}</main>`, document.body),
  follow,
);
chain.discover();
addEventListener('focus', update);
