/* The choice of when a key expires: never, after a duration, or at a time. */

import {html} from '../lib/lit-html/lit-html.js';
import {inputTime} from '../core/format.js';
import {updating} from '../core/render.js';

const [NEVER, AFTER, AT] = ['Never', 'After a duration', 'At a time'];
const UNIT_SECONDS = {s: 1, m: 60, h: 3600, d: 86_400};

export class ExpiryField {
  #mode;

  /** The time that the key has. It is kept to the millisecond, unless the user enters another one. */
  #expiresAt;

  constructor(expiresAt) {
    this.#expiresAt = expiresAt;
    this.#mode = expiresAt ? AT : NEVER;
  }

  /** Returns the value of the header `Varve-Expires` for the fields of the form, or undefined. */
  read({ttl}) {
    if (this.#mode === AFTER) {
      return `PT${parseInt(ttl, 10) * UNIT_SECONDS[ttl.at(-1)]}S`;
    }
    return this.#mode === AT ? this.#expiresAt : undefined;
  }

  #durationField() {
    return html`
      <label class="field narrow">Time to live
        <input name="ttl" required pattern="[1-9][0-9]* ?[smhd]" placeholder="30s, 15m, 12h, 7d"
               title="A number with the unit s, m, h or d" autocomplete="off">
      </label>`;
  }

  #timeField() {
    const enter = ({target: {value}}) => {
      this.#expiresAt = value ? new Date(value).toISOString() : undefined;
    };
    return html`
      <label class="field narrow">Expiry time
        <input type="datetime-local" step="1" required value=${this.#expiresAt ? inputTime(this.#expiresAt) : ''}
               @change=${enter}>
      </label>`;
  }

  template() {
    const choose = updating(event => {
      this.#mode = event.target.value;
    });
    const option = mode => html`<option ?selected=${mode === this.#mode}>${mode}</option>`;
    return html`
      <label class="field narrow">Expires <select @change=${choose}>${[NEVER, AFTER, AT].map(option)}</select></label>
      ${this.#mode === AFTER ? this.#durationField() : ''}
      ${this.#mode === AT ? this.#timeField() : ''}`;
  }
}
