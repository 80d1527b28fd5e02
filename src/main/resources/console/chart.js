/* Lines over the last minutes, drawn by uPlot. */

import uPlot from './lib/uplot/dist/uPlot.esm.js';

const HEIGHT = 150;
const MIN_SPAN_SECONDS = 60;
const STROKES = ['--line-1', '--line-2'];

/** A chart in an element of its own. It is drawn anew with `draw`, which takes times in seconds and a list for each line. */
export class Chart {
  constructor(title, lines, format) {
    this.element = document.createElement('figure');
    this.title = title;
    this.lines = lines;
    this.format = format;
    this.element.setAttribute('aria-label', `${title}, over the last minutes`);
    new ResizeObserver(() => this.plot?.setSize({width: this.element.clientWidth, height: HEIGHT})).observe(this.element);
  }

  draw(data) {
    if (!this.plot && this.element.clientWidth) {
      this.plot = new uPlot(this.options(), data, this.element);
    }
    this.plot?.setData(data);
  }

  options() {
    const style = getComputedStyle(document.body);
    const axis = {stroke: style.color, grid: {stroke: style.getPropertyValue('--border'), width: 1}, ticks: {show: false}};
    return {
      title: this.title,
      width: this.element.clientWidth,
      height: HEIGHT,
      scales: {
        // Left to itself, uPlot spreads a single sample over a thousand days.
        x: {range: ({data: [times]}) => [Math.min(times[0], times.at(-1) - MIN_SPAN_SECONDS), times.at(-1)]},
        y: {range: (_, low, high) => [Math.min(0, low), high > 0 ? high * 1.1 : 1]},
      },
      axes: [{...axis, space: 80, values: '{HH}:{mm}:{ss}'}, {...axis, size: 64, values: (_, values) => values.map(this.format)}],
      series: [{}, ...this.lines.map((label, i) => ({
        label, stroke: style.getPropertyValue(STROKES[i]), width: 2, points: {show: false}, value: (_, value) => value === null ? '–' : this.format(value),
      }))],
    };
  }
}
