/* What a team looks for on the first page: its keys, and their latest changes. */

import {html} from '../lib/lit-html/lit-html.js';
import {toParameter} from '../core/bytes.js';
import {whole} from '../core/format.js';
import {link} from '../core/router.js';
import {grantedRanges, may} from '../core/session.js';
import {summaryOf} from '../keys/commits.js';
import {Folder, FolderSource} from '../keys/folder.js';
import {RecentCommits} from '../keys/recent-commits.js';
import {authorBadge, badge, card, failure, linkButton, loading, rangeName, table, timeView} from '../ui/parts.js';

const SHOWN_COMMITS = 6;

export class TeamCards {
  #source = new FolderSource(undefined, []);
  #root = Folder.ofRanges(this.#source, grantedRanges('read'));
  #recent = new RecentCommits('');

  constructor() {
    this.#recent.loadMore();
  }

  close() {
    this.#source.close();
    this.#recent.close();
  }

  #keys() {
    const row = ({prefix, range, count}) => [
      html`<a href=${link('keys', {prefix: toParameter(prefix)})}>${rangeName(range)}</a>`,
      count === null ? '…' : whole(count),
      may('write', range) ? badge('Read and write', 'good') : badge('Read'),
    ];
    return table('Your prefixes', ['Prefix', 'Keys', 'Access'], this.#root.folders.map(row));
  }

  #changes() {
    const {commits, problem, isReading} = this.#recent;
    if (problem) {
      return failure(problem, () => this.#recent.loadMore());
    }
    const row = commit => [
      html`<a class="cut" href=${link('history', {commit: commit.revision})}>${summaryOf(commit)}</a>`,
      authorBadge(commit.author),
      timeView(commit.time),
    ];
    const rows = commits.slice(0, SHOWN_COMMITS).map(row);
    return isReading && !rows.length ? loading() : table('Latest commits', ['Change', 'Author', 'Time'], rows);
  }

  template() {
    return html`
      ${card('Your keys', this.#keys())}
      ${card('Latest changes', this.#changes(), linkButton('All changes', link('history'), 'history'))}`;
  }
}
