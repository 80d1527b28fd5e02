// The part of features.py for the console. Prints a page and the seconds until its last response is drawn.

import { execSync } from 'node:child_process';
import { setTimeout } from 'node:timers/promises';
import { chromium } from 'playwright-core';

const [, before, after] = process.argv.slice(2);
const QUIET_MS = 400;
const ENDLESS = /\/v1\/(watch|status|cluster)/;
const PAGES = {
  overview: 'overview',
  keys: 'keys',
  folders: 'keys?folder=data/',
  key: 'keys?key=data/007/000000',
  'folder in the past': `keys?folder=data/007/&revision=${before}`,
  comparison: `keys?folder=data/&revision=${before}&compare=1`,
  history: 'history?prefix=data/',
  commit: `history?revision=${after}`,
  queues: 'queues',
  usage: 'usage?prefix=data/',
  operate: 'operate',
};

const executablePath = execSync('command -v chromium', { encoding: 'utf8' }).trim();
await using browser = await chromium.launch({ executablePath });
for (const [name, place] of Object.entries(PAGES)) {
  const page = await browser.newPage();
  const open = new Set();
  const began = performance.now();
  let last = began;
  page.on('request', (request) => ENDLESS.test(request.url()) || open.add(request));
  for (const end of ['requestfinished', 'requestfailed']) {
    page.on(end, (request) => {
      if (open.delete(request)) last = performance.now();
    });
  }
  await page.goto(`${process.env.VARVE_URL}/console/#${place}`);
  let drawing = 0;
  while (open.size > 0 || performance.now() < last + QUIET_MS) {
    const asked = performance.now();
    await page.evaluate(() => new Promise(requestAnimationFrame));
    drawing = Math.max(drawing, performance.now() - Math.max(asked, last));
    await setTimeout(20);
  }
  console.log(`${name}\t${(last + drawing - began) / 1000}`);
  await page.close();
}
