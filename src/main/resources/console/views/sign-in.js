/* The page that is shown until the server accepts the caller. */

import {html, nothing} from '../lib/lit-html/lit-html.js';
import {restoreSession, session, signIn} from '../core/session.js';
import {submitting} from '../ui/notice.js';
import {button, callout} from '../ui/parts.js';

function tokenForm() {
  return html`
    <p class="note">This server requires an access token.</p>
    <form class="stack" @submit=${submitting(({token}) => signIn(token.trim()))}>
      <label class="field">Token <input name="token" type="password" required autofocus autocomplete="off"></label>
      <button class="primary">Sign in</button>
    </form>
    <p class="note">This tab keeps the token until you sign out.</p>`;
}

export function signInPage() {
  if (!session.needsToken && !session.failure) {
    return nothing;
  }
  return html`
    <main class="sign-in">
      <div class="card card-body">
        <img src="icon.svg" alt="" width="44" height="44">
        <h1>${session.needsToken ? 'Sign in to Varve' : 'Cannot connect to Varve'}</h1>
        ${session.failure ? html`<div role="alert">${callout('bad', session.failure)}</div>` : nothing}
        ${session.needsToken ? tokenForm() : button('Retry', restoreSession)}
      </div>
    </main>`;
}
