/* The keys of a store as a tree by slashes. Only what is open is read, a hundred rows at a time. */

import {html, nothing} from './lib/lit-html/lit-html.js';
import {call, readKeys} from './api.js';
import {prefixEnd, ofJson, toLine} from './bytes.js';
import {attempt, update} from './shell.js';

const ROWS = 100;

/** A folder with many keys is skipped with one request, so this many can be needed for a page. */
const REQUESTS = 25;

const SLASH = '/';

/** A part of the tree: all keys that begin with `prefix`. */
class Branch {
  constructor(prefix, revision) {
    this.prefix = prefix;
    this.revision = revision;
    this.rows = [];
    this.next = prefix;
    this.isOpen = false;
  }

  get isComplete() {
    return this.next === null;
  }

  /** Reads on until there are `ROWS` more rows, or the end. */
  async loadMore() {
    if (this.isReading || this.isComplete) {
      return;
    }
    this.isReading = true;
    update();
    try {
      const enough = this.rows.length + ROWS;
      for (let i = 0; i < REQUESTS && this.rows.length < enough && !this.isComplete; i++) {
        await this.readPage();
      }
    } finally {
      this.isReading = false;
    }
  }

  async readPage() {
    const page = await readKeys({start: this.next, end: prefixEnd(this.prefix), limit: ROWS, revision: this.revision});
    for (const {key} of page.entries) {
      const slash = key.indexOf(SLASH, this.prefix.length);
      const last = this.rows.at(-1);
      if (slash < 0) {
        this.rows.push({key});
      } else if (!(last?.branch && key.startsWith(last.branch.prefix))) {
        this.rows.push({branch: new Branch(key.slice(0, slash + 1), this.revision)});
      }
    }
    const last = this.rows.at(-1);
    this.next = page.nextPageToken ? (last.branch ? prefixEnd(last.branch.prefix) : `${last.key}\0`) : null;
  }
}

export class Tree {
  /** Opens the way to `key`, if there is one; `choose` is called with the key that a person chooses. */
  constructor({prefix, revision, key, choose}) {
    this.root = new Branch(prefix, revision);
    this.choose = choose;
    this.focused = 0;
    attempt(() => this.openTo(key, this.root));
  }

  async openTo(key, branch) {
    if (branch.prefix) {
      await branch.loadMore();
    } else {
      await this.readRoot();
    }
    const next = branch.rows.find(row => row.branch && key?.startsWith(row.branch.prefix))?.branch;
    if (next) {
      next.isOpen = true;
      await this.openTo(key, next);
    }
  }

  /** All keys, or the ranges of them that the caller may read. */
  async readRoot() {
    const {actions} = await call('GET', '/v1/caller');
    const starts = actions.find(({action}) => action === 'read')?.ranges.map(({start}) => start);
    if (starts?.every(start => start !== undefined)) {
      this.root.next = null;
      this.root.rows = starts.map(start => ({branch: new Branch(ofJson(start), this.root.revision)}));
    } else {
      await this.root.loadMore();
    }
  }

  /** The rows that can be seen, from top to bottom, with their levels. */
  rows(branch = this.root, level = 1) {
    const rows = branch.rows.flatMap(row =>
      [{...row, level, parent: branch}, ...(row.branch?.isOpen ? this.rows(row.branch, level + 1) : [])]);
    return branch.isComplete ? rows : [...rows, {more: branch, level, parent: branch}];
  }

  activate(row) {
    if (row.key !== undefined) {
      this.choose(row.key);
    } else if (row.more) {
      attempt(() => row.more.loadMore());
    } else {
      this.toggle(row.branch);
    }
  }

  toggle(branch) {
    branch.isOpen = !branch.isOpen;
    if (branch.isOpen && !branch.rows.length) {
      attempt(() => branch.loadMore());
    }
    update();
  }

  /** As the ARIA pattern for trees has it. */
  press(event, rows, at) {
    const row = rows[at];
    const step = {ArrowDown: at + 1, ArrowUp: at - 1, Home: 0, End: rows.length - 1}[event.key];
    if (step !== undefined) {
      this.focus(event, Math.min(rows.length - 1, Math.max(0, step)));
    } else if (event.key === 'ArrowRight' && row.branch && !row.branch.isOpen) {
      this.toggle(row.branch);
    } else if (event.key === 'ArrowLeft' && row.branch?.isOpen) {
      this.toggle(row.branch);
    } else if (event.key === 'ArrowLeft' && row.level > 1) {
      this.focus(event, rows.findIndex(other => other.branch === row.parent));
    } else if (event.key === 'Enter' || event.key === ' ') {
      this.activate(row);
    } else {
      return;
    }
    event.preventDefault();
  }

  focus(event, at) {
    this.focused = at;
    event.currentTarget.parentElement.querySelectorAll('[role=treeitem]')[at].focus();
    update();
  }

  template(chosen) {
    const rows = this.rows();
    if (this.root.isComplete && !rows.length) {
      return html`<p class="empty">No keys here.</p>`;
    }
    this.focused = Math.min(this.focused, rows.length - 1);
    return html`
      <ul role="tree" aria-label="Keys">
        ${rows.map((row, at) => html`
          <li role="treeitem" aria-level=${row.level} tabindex=${at === this.focused ? 0 : -1}
              aria-expanded=${row.branch ? row.branch.isOpen : nothing}
              aria-selected=${row.key !== undefined && row.key === chosen}
              @keydown=${event => this.press(event, rows, at)}
              @click=${() => {
                this.focused = at;
                this.activate(row);
              }}>${label(row)}</li>`)}
      </ul>`;
  }
}

function label(row) {
  if (row.more) {
    return row.more.isReading ? 'Loading …' : 'More …';
  }
  const name = (row.key ?? row.branch.prefix).slice(row.parent.prefix.length);
  return html`<bdi>${toLine(name) || '(this prefix itself)'}</bdi>`;
}
