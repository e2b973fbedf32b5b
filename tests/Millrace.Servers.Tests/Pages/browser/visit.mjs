// Loads a page of images in Chromium. Reads JSON lines from stdin: first the page parameters, then one line per visit
// ({ isStranger: whether to start with an empty cache, screenshot: a file path }). Prints one JSON result per visit.
import { once } from 'node:events';
import { createServer } from 'node:http';
import { createInterface } from 'node:readline';
import { launch } from './launch.mjs';
import { density, pageOf } from './page.mjs';

const timeout = 60_000;

// The images are on a different origin, so the site must allow client hints to be sent there.
async function serve(html, hinted) {
  const site = createServer((_, response) => response.writeHead(200, {
    'Content-Type': 'text/html',
    'Accept-CH': 'Sec-CH-DPR, Sec-CH-Width',
    'Permissions-Policy': `ch-dpr=("${hinted}"), ch-width=("${hinted}")`,
  }).end(html));
  await once(site.listen(0, '127.0.0.1'), 'listening');
  return site;
}

async function visit(page, address, screenshot) {
  const seen = { types: {}, errors: [] };
  const note = text => seen.errors.push(text);
  page.on('console', message => message.type() === 'error' && note(message.text()));
  page.on('pageerror', error => note(error.message));
  page.on('requestfailed', request => note(`${request.url()}: ${request.failure().errorText}`));
  page.on('response', response => {
    const type = response.headers()['content-type'];
    seen.types[type] = (seen.types[type] ?? 0) + 1;
  });
  await page.goto(address, { waitUntil: 'load', timeout });
  const images = await page.$$eval('img', all => all.map(image => ({
    url: image.currentSrc, asked: image.dataset.size, width: image.naturalWidth, height: image.naturalHeight,
  })));
  if (screenshot) await page.screenshot({ path: screenshot, fullPage: true, scale: 'css' });
  const isRight = ({ asked, width, height }) => width > 0 && [`${width}x${height}`, `${width}x0`].includes(asked);
  return { ...seen, pictures: images.length, wrong: images.filter(image => !isRight(image)) };
}

const lines = createInterface({ input: process.stdin })[Symbol.asyncIterator]();
const made = JSON.parse((await lines.next()).value);
const site = await serve(pageOf(made), made.hinted);
const address = `http://127.0.0.1:${site.address().port}/`;
const browser = await launch({ timeout });
let context;
for await (const line of lines) {
  const { isStranger, screenshot } = JSON.parse(line);
  if (isStranger) await context?.close();
  if (isStranger || !context) context = await browser.newContext({ deviceScaleFactor: density });
  const page = await context.newPage();
  console.log(JSON.stringify(await visit(page, address, screenshot)));
  await page.close();
}
await browser.close();
site.close();
