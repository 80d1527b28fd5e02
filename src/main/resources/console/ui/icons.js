/* Line icons on a grid of 24 by 24. They are decoration: a text or an `aria-label` always names the control. */

import {html} from '../lib/lit-html/lit-html.js';

const circle = (x, y, r) => `M${x - r} ${y}a${r} ${r} 0 1 0 ${2 * r} 0a${r} ${r} 0 1 0 ${-2 * r} 0`;
const RING = circle(12, 12, 9);

const PATHS = {
  access: 'M12 3l8 3v6c0 4.5-3.2 7.7-8 9c-4.8-1.3-8-4.5-8-9V6z M9 12l2 2l4-4',
  backup: 'M7 19a4.5 4.5 0 0 1-.7-9a6 6 0 0 1 11.5 0a4.5 4.5 0 0 1-.8 9 M12 20v-8 M9 15l3-3l3 3',
  chain: 'M12 3l8 4.5v9L12 21l-8-4.5v-9z M4 7.5l8 4.5l8-4.5 M12 12v9',
  check: `${RING} M8 12.5l3 3l5-6`,
  clock: `${RING} M12 7v5l3 2`,
  close: 'M6 6l12 12 M18 6L6 18',
  compare: 'M4 8h15 M15 4l4 4l-4 4 M20 16H5 M9 12l-4 4l4 4',
  delete: 'M4 7h16 M9 7V4h6v3 M6 7l1 13h10l1-13 M10 11v5 M14 11v5',
  disk: 'M4 6c0-4 16-4 16 0s-16 4-16 0v12c0 4 16 4 16 0V6 M4 12c0 4 16 4 16 0',
  download: 'M12 4v11 M7 10l5 5l5-5 M4 17v3h16v-3',
  edit: 'M4 20l1-5L16 4l4 4L9 19z M13.5 6.5l4 4',
  entry: 'M6 3h8l5 5v13H6z M14 3v5h5',
  folder: 'M3 5h6l2 3h10v11H3z',
  format: 'M4 6h16 M9 10h11 M9 14h8 M4 18h16',
  history: 'M4 12a8.5 8.5 0 1 0 2.5-6L4 8.5 M4 4v4.5h4.5 M12.5 8v4.5l3 1.5',
  info: `${RING} M12 11v5 M12 8v.01`,
  instances: 'M4 4h7v7H4z M13 4h7v7h-7z M4 13h7v7H4z M14 17l2 2l4-5',
  keys: `${circle(8, 15, 4.5)} M11.5 12L20 3.5 M16 7.5l3 3`,
  left: 'M14.5 6l-6 6l6 6',
  live: 'M3 12h4l3-8l4 16l3-8h4',
  lock: 'M5 11h14v10H5z M8 11V7a4 4 0 0 1 8 0v4',
  menu: 'M4 6h16 M4 12h16 M4 18h16',
  nodes: 'M4 4h16v7H4z M4 13h16v7H4z M8 7.5v.01 M8 16.5v.01',
  operate: `M4 7h8 M18 7h2 ${circle(15, 7, 3)} M4 17h2 M12 17h8 ${circle(9, 17, 3)}`,
  overview: 'M4 4h6v9H4z M14 4h6v4h-6z M14 12h6v8h-6z M4 17h6v3H4z',
  pause: 'M8 5v14 M16 5v14',
  play: 'M7 4.5v15L19 12z',
  plus: 'M12 5v14 M5 12h14',
  queues: 'M3 8h4v8H3z M10 8h4v8h-4z M17 12h4 M19 9l3 3l-3 3',
  refresh: 'M20 12a8 8 0 1 1-2.5-5.8L20 8.5 M20 4v4.5h-4.5',
  revert: 'M9 4L4 9l5 5 M4 9h10a5.5 5.5 0 0 1 0 11h-4',
  right: 'M9.5 6l6 6l-6 6',
  search: `${circle(11, 11, 6.5)} M16 16l4.5 4.5`,
  signOut: 'M10 4H5v16h5 M10 12h10 M16 8l4 4l-4 4',
  theme: 'M20 14.5A8.5 8.5 0 1 1 9.5 4a7 7 0 0 0 10.5 10.5z',
  transaction: 'M13 3L5 13.5h6L10.5 21L19 10h-6.5z',
  upload: 'M12 15V4 M7 9l5-5l5 5 M4 17v3h16v-3',
  usage: `${RING} M12 3v9l7 5.5 M12 12H3`,
  user: `${circle(12, 8, 4)} M4.5 20.5c1-7 14-7 15 0`,
  warning: 'M12 4l9.5 16h-19z M12 10v4.5 M12 17.2v.01',
};

export function icon(name) {
  return html`<svg class="icon" viewBox="0 0 24 24" aria-hidden="true"><path d=${PATHS[name]}></path></svg>`;
}
