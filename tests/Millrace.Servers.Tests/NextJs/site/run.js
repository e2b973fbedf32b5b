// Serves the site and a remote image host, and prints their URLs. Then reads Millrace's URL from stdin, builds the
// site, loads it in Chromium and prints the result. Both servers keep running until stdin is closed.
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { basename, join } from 'node:path';
import { createInterface } from 'node:readline';
import next from 'next';
import { chromium } from 'playwright-core';
import { transformUrl } from 'unpic';

// Next.js logs to stdout, so results have a marker.
const report = result => console.log(`result: ${JSON.stringify(result)}`);

async function listen(handler) {
  const server = createServer(handler);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return `http://127.0.0.1:${server.address().port}`;
}

async function visit(site) {
  // Block DNS resolution so that the browser contacts only this machine.
  const browser = await chromium.launch({
    executablePath: execFileSync('sh', ['-c', 'command -v chromium']).toString().trim(),
    args: ['--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1'],
  });
  const page = await browser.newPage();
  const errors = [];
  page.on('console', message => message.type() === 'error' && errors.push(`${message.location().url}: ${message.text()}`));
  page.on('pageerror', error => errors.push(error.message));
  await page.goto(site, { waitUntil: 'load', timeout: 120_000 });
  await page.waitForFunction(() => [...document.images].every(image => image.complete));
  // An image that the browser cannot decode has no width.
  const images = await page.$$eval('img', all => all.filter(image => image.naturalWidth > 0).map(image => image.currentSrc));
  await page.screenshot({ path: 'page.png' });
  await browser.close();
  return { images, errors };
}

let handle;
const site = await listen((request, response) => handle(request, response));
const remote = await listen((request, response) => readFile(join('public', basename(decodeURIComponent(request.url))))
  .then(bytes => response.end(bytes), () => response.writeHead(404).end()));
report({ site, remote });

const lines = createInterface({ input: process.stdin })[Symbol.asyncIterator]();
const millrace = (await lines.next()).value;
Object.assign(process.env, { MILLRACE_URL: millrace, REMOTE_URL: remote });
execFileSync('node', ['node_modules/next/dist/bin/next', 'build'], { stdio: ['ignore', 2, 2] });
const app = next({ dev: false });
await app.prepare();
handle = app.getRequestHandler();

const unpic = ['/photo.jpg', `${remote}/allowed/photo.jpg`].map(url => transformUrl(
  { url, provider: 'nextjs', width: 384, height: 100 }, {}, { nextjs: { baseUrl: millrace } }));
// Next.js would log an unhandled error and keep the process running.
report({ ...await visit(site).catch(error => ({ images: [], errors: [error.stack] })), unpic });
await lines.next();
process.exit(0);
