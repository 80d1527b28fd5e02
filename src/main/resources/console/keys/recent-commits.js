/* The commits of a prefix, newest first. */

import {update} from '../core/render.js';
import {readableParts} from '../core/session.js';
import {prefixRange, readLog} from '../core/store.js';

const COMMITS_A_PAGE = 25;

export class RecentCommits {
  commits = [];
  isReading = false;
  problem = null;

  /** The revision up to which commits may be missing, or 0. */
  prunedTo = 0;

  #range;

  /** The revision below which the next page begins. */
  #before;
  #isClosed = false;

  constructor(prefix) {
    this.#range = prefixRange(prefix);
    this.isComplete = !readableParts(this.#range).length;
  }

  close() {
    this.#isClosed = true;
  }

  /** Reads the next page, which may take several requests. A failure is left in `problem`. */
  async loadMore() {
    const enough = this.commits.length + COMMITS_A_PAGE;
    [this.isReading, this.problem] = [true, null];
    try {
      while (!this.isComplete && !this.#isClosed && this.commits.length < enough) {
        update();
        const {commits, next, prunedToRevision = 0} = await readLog(this.#range, enough - this.commits.length, this.#before);
        this.prunedTo = prunedToRevision;
        this.commits.push(...commits);
        [this.#before, this.isComplete] = [next, !next];
      }
    } catch (problem) {
      this.problem = problem;
    }
    this.isReading = false;
    update();
  }
}
