/* Commits over time, as bars. */

import {html, nothing, svg} from '../lib/lit-html/lit-html.js';
import {counted, localTime} from '../core/format.js';

export const BARS = 100;
const HEIGHT = 100;

/** Joins the buckets of a timeline into at most `BARS` bars. */
function barsOf(buckets) {
  const width = Math.ceil(buckets.length / BARS);
  const groups = Map.groupBy(buckets, (_, i) => Math.floor(i / width));
  return [...groups.values()].map(group => ({
    from: group[0].from,
    commits: group.reduce((sum, bucket) => sum + bucket.commits, 0),
    lastRevision: group.findLast(bucket => bucket.commits)?.lastRevision,
  }));
}

/**
 * Draws the buckets of a timeline. A click on a bar calls `choose` with its last revision. If a `revision` is given,
 * its bar is marked, and the later ones are pale.
 */
export function histogram(buckets, choose, revision = Infinity) {
  const bars = barsOf(buckets);
  const most = Math.max(...bars.map(bar => bar.commits));
  const marked = bars.find(bar => bar.lastRevision >= revision);
  const barView = (bar, x) => {
    // By the square root, a single commit stays visible beside a thousand.
    const height = Math.max(6, HEIGHT * Math.sqrt(bar.commits / most));
    const later = bar.lastRevision > revision ? 'later' : '';
    return svg`
      <g class=${bar === marked ? 'marked' : later} @click=${() => choose(bar.lastRevision)}>
        <title>${counted(bar.commits, 'commit')} after ${localTime(bar.from)}</title>
        <rect class="column" x=${x} width="1" height=${HEIGHT}></rect>
        <rect x=${x + 0.12} y=${HEIGHT - height} width="0.76" height=${height}></rect>
      </g>`;
  };
  return html`
    <div class="histogram">
      <svg viewBox="0 0 ${bars.length} ${HEIGHT}" preserveAspectRatio="none" role="img" aria-label="Commits over time">
        ${bars.map((bar, x) => bar.commits ? barView(bar, x) : nothing)}
      </svg>
      <div class="axis">
        <span>${localTime(buckets[0].from)}</span>
        <span>${localTime(buckets[Math.floor(buckets.length / 2)].from)}</span>
        <span>${localTime(buckets.at(-1).to)}</span>
      </div>
    </div>`;
}
