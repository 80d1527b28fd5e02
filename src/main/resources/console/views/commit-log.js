/* The first page of History: the recent commits, and beside them what the selected one has changed. */

import {html, nothing} from '../lib/lit-html/lit-html.js';
import {keyed} from '../lib/lit-html/directives/keyed.js';
import {toParameter} from '../core/bytes.js';
import {go} from '../core/router.js';
import {CommitPane} from '../keys/commit-pane.js';
import {summaryOf} from '../keys/commits.js';
import {RecentCommits} from '../keys/recent-commits.js';
import {authorBadge, badge, button, card, emptyState, failure, iconButton, keyName, loading, timeView} from '../ui/parts.js';

export class CommitLog {
  #recent;

  /** The revision in the address. Without one, the newest commit is shown. */
  #chosen;
  #shown = null;

  constructor(prefix) {
    this.prefix = prefix;
    this.#reload();
  }

  select(revision) {
    this.#chosen = revision && Number(revision);
  }

  close() {
    this.#recent?.close();
  }

  #reload() {
    this.close();
    this.#recent = new RecentCommits(this.prefix);
    this.#recent.loadMore();
  }

  get #selected() {
    return this.#chosen ?? this.#recent.commits[0]?.revision;
  }

  #item(commit) {
    const {revision, author, time} = commit;
    const gaps = revision <= this.#recent.prunedTo ? badge('Gaps') : nothing;
    const choose = () => go('history', {prefix: toParameter(this.prefix), commit: revision});
    return html`
      <li>
        <button aria-current=${revision === this.#selected} @click=${choose}>
          <strong class="cut">${summaryOf(commit)}</strong>
          <span class="bar"><span class="note grow">${timeView(time)}</span>${gaps}${authorBadge(author)}</span>
        </button>
      </li>`;
  }

  #list() {
    const {commits, problem, isReading, isComplete, prunedTo} = this.#recent;
    const loadMore = () => this.#recent.loadMore();
    if (!commits.length && !problem) {
      return isReading ? loading() : emptyState('history', 'No commits', 'The store retains no commit of these keys.');
    }
    const hasGaps = prunedTo > 0 && (isComplete || commits.at(-1)?.revision <= prunedTo);
    const older = button(isReading ? 'Loading …' : 'Older commits', loadMore, {isDisabled: isReading});
    return html`
      <ol class="commit-list versions" aria-label="Commits">${commits.map(commit => this.#item(commit))}</ol>
      ${hasGaps ? html`<p class="card-footer note">Commits up to revision ${prunedTo} may be missing: versions were pruned or erased.</p>` : nothing}
      ${problem ? failure(problem, loadMore) : nothing}
      ${isComplete || problem ? nothing : html`<div class="card-footer">${older}</div>`}`;
  }

  template() {
    const revision = this.#selected;
    if (revision !== this.#shown?.revision) {
      this.#shown = revision ? {revision, pane: new CommitPane(revision, () => this.#reload())} : null;
    }
    const title = this.prefix ? html`Commits in ${keyName(this.prefix)}` : 'Recent commits';
    return html`
      <div class="panes">
        ${card(title, this.#list(), iconButton('Refresh', 'refresh', () => this.#reload()))}
        ${keyed(this.#shown, this.#shown?.pane.template() ?? nothing)}
      </div>`;
  }
}
