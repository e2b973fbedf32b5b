// Reloads examples/uploads during an upload, sends several files and retries a damaged one. Prints one line of JSON.
import console from "node:console";
import { argv } from "node:process";
import { URL } from "node:url";
import { launch } from "./launch.mjs";

/** @type {{url: string, large: string, small: string[], damaged: string}} */
const input = JSON.parse(argv[2]);
const browser = await launch();
const page = await browser.newPage({ viewport: { width: 1200, height: 900 } });
const tokens = new Set();
const isUpload = (url) => url.pathname === "/v1/signed-uploads";

async function startUppy(section, files) {
  await section.locator("input[type=file]").first().setInputFiles(files);
  await section.getByRole("button", { name: /^Upload \d file/ }).click();
}

// The connection breaks halfway, and the page is reloaded before Uppy can resume.
async function reloadHalfway() {
  const section = page.locator("#tus");
  await page.route(isUpload, (route) => (route.request().method() === "HEAD" ? route.abort() : route.continue()));
  await Promise.all([page.waitForRequest((request) => request.method() === "HEAD"), startUppy(section, input.large)]);
  await page.reload();
  await page.unroute(isUpload);
  const [patch] = await Promise.all([
    page.waitForRequest((request) => request.method() === "PATCH"), startUppy(section, input.large)]);
  await section.locator(".uppy-StatusBar.is-complete").waitFor();
  await page.reload();
  return Number(patch.headers()["upload-offset"]);
}

// Clicks the button for a retry, and waits for the next rejection.
async function retry(button) {
  await Promise.all([page.waitForResponse((response) => response.status() === 422), button.click()]);
}

async function useUppy(section) {
  await startUppy(section, input.small);
  await section.locator(".uppy-StatusBar.is-complete").waitFor();
  await section.getByRole("button", { name: "Done" }).click();
  tokens.clear();
  await startUppy(section, input.damaged);
  const error = await section.locator(".uppy-Dashboard-Item-errorDetails").getAttribute("aria-label");
  await retry(section.locator(".uppy-StatusBar-actionBtn--retry"));
  return { error, urls: tokens.size };
}

async function useFilePond(section) {
  await section.locator("input[type=file]").setInputFiles(input.small);
  await section.locator("[data-filepond-item-state=processing-complete]").nth(input.small.length - 1).waitFor();
  const undoButtons = await section.locator(".filepond--action-revert-item-processing:enabled").count();
  tokens.clear();
  await section.locator("input[type=file]").setInputFiles(input.damaged);
  const item = section.locator("[data-filepond-item-state=processing-error]");
  const error = await item.locator(".filepond--file-status-main").textContent();
  await retry(item.locator(".filepond--action-retry-item-processing"));
  return { error, urls: tokens.size, undoButtons };
}

try {
  page.setDefaultTimeout(60_000);
  page.on("request", (request) => {
    const url = new URL(request.url());
    if (isUpload(url)) tokens.add(url.searchParams.get("token"));
  });
  await page.goto(input.url);
  const offsetAfterReload = await reloadHalfway();
  const uppies = [await useUppy(page.locator("#tus")), await useUppy(page.locator("#xhr"))];
  // This explains a timeout in the next step.
  console.error(offsetAfterReload, uppies);
  const pond = await useFilePond(page.locator("#filepond"));
  console.log(JSON.stringify({
    offsetAfterReload,
    errors: [...uppies, pond].map(({ error }) => error),
    urlsOfRejectedFile: [...uppies, pond].map(({ urls }) => urls),
    undoButtons: pond.undoButtons,
  }));
} finally {
  await browser.close();
}
