// Uses examples/uploads while a failure, a rate limit and an erasure refuse upload URLs. Prints one line of JSON.
import console from "node:console";
import { readFile } from "node:fs/promises";
import { argv } from "node:process";
import { launch } from "./launch.mjs";

/** @type {{url: string, photo: string, count: number}} */
const input = JSON.parse(argv[2]);
const buffer = await readFile(input.photo);
const browser = await launch();
const page = await browser.newPage({ viewport: { width: 1200, height: 900 } });

async function start(section, count) {
  const files = Array.from({ length: count }, (_, name) => ({ name: `${name}.jpg`, mimeType: "image/jpeg", buffer }));
  await section.locator("input[type=file]").first().setInputFiles(files);
  await section.getByRole("button", { name: /^Upload \d+ file/ }).click();
}

const readError = (section) => section.locator(".uppy-Dashboard-Item-errorDetails").getAttribute("aria-label");

async function failOnce(section) {
  const json = { status: 429, title: "Too many requests", detail: "See Retry-After." };
  await page.route("**/upload-url", (route) => route.fulfill({ status: 500, json }), { times: 1 });
  await start(section, 1);
  const error = await readError(section);
  await section.locator(".uppy-StatusBar-actionBtn--retry").click();
  await section.locator(".uppy-StatusBar.is-complete").waitFor();
  return error;
}

async function sendBatch(section) {
  await start(section, input.count);
  await section.locator(".uppy-StatusBar:is(.is-complete, .is-error)").waitFor();
  const status = await section.locator(".uppy-StatusBar-statusPrimary").textContent();
  await page.reload();
  return status;
}

// The upload's connection breaks after the erasure, so the client finds its upload gone and tries to create another.
async function eraseMeanwhile(section) {
  await page.route((url) => url.pathname === "/v1/signed-uploads", async (route) => {
    await Promise.all([
      page.waitForResponse((response) => response.request().method() === "DELETE"),
      page.getByRole("button", { name: "Erase my photos" }).click(),
    ]);
    await route.abort();
  }, { times: 1 });
  await start(section, 1);
  return readError(section);
}

try {
  page.setDefaultTimeout(120_000);
  await page.goto(input.url);
  const failure = await failOnce(page.locator("#xhr"));
  const batch = await sendBatch(page.locator("#tus"));
  const erasure = await eraseMeanwhile(page.locator("#tus"));
  console.log(JSON.stringify({ failure, batch, erasure }));
} finally {
  await browser.close();
}
