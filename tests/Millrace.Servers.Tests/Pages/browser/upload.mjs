// Uses examples/uploads in Chromium, and prints what the page showed as one line of JSON.
import console from "node:console";
import { readFile } from "node:fs/promises";
import { createRequire } from "node:module";
import { basename } from "node:path";
import { argv } from "node:process";
import { URL } from "node:url";
import { launch } from "./launch.mjs";

/** @type {{url: string, tus: string, xhr: string, filepond: string}} */
const input = JSON.parse(argv[2]);
const client = new URL("../../../../clients/typescript/", import.meta.url);
const typescript = createRequire(client)("typescript");

/** @param {import("playwright-core").Route} route A request for a module of the TypeScript client. */
async function serveClient(route) {
  const source = await readFile(new URL(`src/${basename(route.request().url(), ".js")}.ts`, client), "utf8");
  const body = typescript.transpile(source, { target: "es2022", module: "es2022" });
  await route.fulfill({ contentType: "text/javascript", body });
}

/** @param {number[]} bytes A photo, which this function uploads from within the page. */
async function useClient(bytes) {
  const { uploadToUrl } = await import("/client/index.js");
  const { fetch, Blob } = globalThis;
  const file = new Blob([new Uint8Array(bytes)]);
  const url = await (await fetch("upload-url", { method: "POST" })).text();
  const reports = [];
  const onProgress = ({ loaded, total }) => reports.push(loaded / total);
  const rejection = await uploadToUrl(url, file.slice(0, 5000), { onProgress() {} }).catch((error) => error.code);
  const { width } = await uploadToUrl(url, file, { onProgress });
  return `${rejection}, then width ${width} after progress ${reports.at(-1)}`;
}

const browser = await launch();
try {
  const page = await browser.newPage({ viewport: { width: 1200, height: 900 } });
  page.setDefaultTimeout(120_000);
  page.on("pageerror", (error) => {
    throw error;
  });
  await page.goto(input.url);
  for (const uploader of ["tus", "xhr"]) {
    await page.locator(`#${uploader} input[type=file]`).first().setInputFiles(input[uploader]);
    await page.locator(`#${uploader}`).getByRole("button", { name: "Upload 1 file" }).click();
    await page.locator(`#${uploader} .uppy-StatusBar:is(.is-complete, .is-error)`).waitFor();
  }
  await page.locator("#filepond input[type=file]").setInputFiles(input.filepond);
  await page.locator("[data-filepond-item-state=processing-complete], [data-filepond-item-state*=error]").waitFor();
  const statuses = await page.locator(".uppy-StatusBar-statusPrimary, .filepond--file-status-main").allTextContents();
  // This explains a timeout in the next step.
  console.error(statuses);

  await page.locator("#photos figure").nth(2).waitFor();
  const captions = await page.locator("#photos figure").allTextContents();
  const widths = await page.locator("#photos img").evaluateAll(
    (images) => Promise.all(images.map((image) => image.decode().then(() => image.naturalWidth))));
  await page.screenshot({ path: argv[3] });

  await page.route("**/client/*.js", serveClient);
  const clientOutcome = await page.evaluate(useClient, [...await readFile(input.xhr)]);
  await page.locator("#photos figure").nth(3).waitFor();
  await page.getByRole("button", { name: "Erase my photos" }).click();
  await page.locator("#photos figure").first().waitFor({ state: "detached" });
  console.log(JSON.stringify({ statuses, captions, widths, clientOutcome }));
} finally {
  await browser.close();
}
