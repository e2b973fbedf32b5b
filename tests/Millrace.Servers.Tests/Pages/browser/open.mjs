// Opens each URL on stdin in Chromium, and prints one JSON result per URL. If the page has a file input, chooses the
// next file from the arguments and waits for the page's output. All visits share one browser cache.
import { createInterface } from 'node:readline';
import { launch } from './launch.mjs';

const files = process.argv.slice(2);
const browser = await launch({ handleSIGTERM: false });
process.on('SIGTERM', () => browser.close().then(() => process.exit()));
const context = await browser.newContext();

async function visit(page, url) {
  const errors = [];
  const responses = [];
  page.on('pageerror', error => errors.push(error.message));
  page.on('requestfailed', request => errors.push(`${request.url()}: ${request.failure().errorText}`));
  page.on('response', response => {
    if (!response.ok()) errors.push(`${response.url()}: ${response.status()}`);
    if (response.request().resourceType() === 'image') responses.push(response);
  });
  await page.goto(url);
  if (await page.$('input[type=file]')) {
    await page.setInputFiles('input[type=file]', files.shift());
    await page.waitForSelector('output:not(:empty)');
  }
  const shown = await page.$$eval('img', all => all.map(image => `${image.naturalWidth}x${image.naturalHeight}`));
  const images = await Promise.all(responses.map(async response => (await response.body()).toString('base64')));
  return { shown, images, errors };
}

for await (const url of createInterface({ input: process.stdin })) {
  const page = await context.newPage();
  console.log(JSON.stringify(await visit(page, url)));
  await page.close();
}
await browser.close();
