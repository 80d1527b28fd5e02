/*
 * The commits of a prefix, newest first. Reading a revision costs no scan, so the revisions are read one by one. Only
 * where they are of other keys, or the log is trimmed, does a timeline find the next commit, with a scan of the prefix.
 */

import {call} from '../core/api.js';
import {ofJson} from '../core/bytes.js';
import {update} from '../core/render.js';
import {readableParts} from '../core/session.js';
import {
  decodeRange, intersection, keyRange, prefixRange, rangeQuery, readCommit, readTime, readTimeline,
} from '../core/store.js';

const COMMITS_A_PAGE = 25;

/** The revisions that are read at the same time. */
const BATCH = 5;

export class RecentCommits {
  commits = [];
  isReading = false;
  problem = null;

  /** Whether a timeline has reached its bounds, so that commits may be missing. */
  isPartial = false;

  #range;

  /** For each readable `range` of the prefix, the `last` commit that a timeline has found there. */
  #parts;

  /** The newest revision that has not been looked at. */
  #next = null;
  #isClosed = false;

  constructor(prefix) {
    this.prefix = prefix;
    this.#range = prefixRange(prefix);
    this.#parts = readableParts(this.#range).map(range => ({range, last: Infinity}));
  }

  get isComplete() {
    return !this.#parts.length || (this.#next !== null && this.#next <= 0);
  }

  close() {
    this.#isClosed = true;
  }

  /** Reads the next page. A failure is left in `problem`. */
  async loadMore() {
    const enough = this.commits.length + COMMITS_A_PAGE;
    [this.isReading, this.problem] = [true, null];
    try {
      while (!this.isComplete && !this.#isClosed && this.commits.length < enough) {
        update();
        this.#next ??= await this.#newestRevision();
        await this.#readBatch();
      }
    } catch (problem) {
      this.problem = problem;
    }
    this.isReading = false;
    update();
  }

  async #newestRevision() {
    const query = rangeQuery(keyRange(this.#parts[0].range.start || '\0'));
    return (await call('GET', '/v1/count', {query})).revision;
  }

  async #readBatch() {
    const revisions = Array.from({length: Math.min(BATCH, this.#next)}, (_, i) => this.#next - i);
    const countBefore = this.commits.length;
    for (const commit of await Promise.all(revisions.map(readRevision))) {
      if (commit.lostAbove !== undefined) {
        this.#next = commit.lostAbove;
        return;
      }
      if (!commit.operations && (this.prefix || !commit.time)) {
        await this.#findUpTo(commit.revision);
        return;
      }
      const operations = commit.operations?.filter(operation => intersection(keysOf(operation), this.#range));
      if (operations?.length !== 0) {
        this.commits.push({...commit, operations});
      }
      this.#next = commit.revision - 1;
    }
    if (this.commits.length === countBefore && this.#next > 0) {
      await this.#findUpTo(this.#next + 1);
    }
  }

  /** Adds the newest commit at or below a revision. */
  async #findUpTo(to) {
    for (const part of this.#parts.filter(({last}) => last > to)) {
      const {buckets, partial} = await readTimeline(part.range, {to, buckets: 1});
      part.last = buckets[0]?.lastRevision ?? 0;
      this.isPartial ||= partial;
    }
    const {last: revision, range} = this.#parts.reduce((one, other) => other.last > one.last ? other : one);
    if (revision) {
      const commit = await readCommit(revision);
      this.commits.push({...commit, revision, time: commit.time ?? await readTime(revision, range.start)});
    }
    this.#next = revision - 1;
  }
}

/** A revision that is no commit has no operations in its list. One that the log no longer has lacks the list. */
function readRevision(revision) {
  return call('GET', `/v1/revisions/${revision}`).catch(problem => {
    if (problem.status === 404) {
      return {revision, operations: []};
    }
    if (!['REVISION_LOST', 'REVISION_PRUNED'].includes(problem.code)) {
      throw problem;
    }
    return {revision, lostAbove: problem.body.lostAbove};
  });
}

function keysOf({put, delete: deletion, deleteRange}) {
  return deleteRange ? decodeRange(deleteRange) : keyRange(ofJson((put ?? deletion).key));
}
