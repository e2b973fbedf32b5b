// A marketplace whose seller uploads photos straight to Millrace. docs/guides/uploads.md explains how to run it.
import console from "node:console";
import { randomUUID } from "node:crypto";
import { readFile } from "node:fs/promises";
import { createServer } from "node:http";
import { env } from "node:process";
import { text } from "node:stream/consumers";
import { setTimeout } from "node:timers/promises";
import { URL } from "node:url";
import { Webhook } from "standardwebhooks";

/** @import { IncomingMessage, ServerResponse } from "node:http" */

const { fetch } = globalThis;
const { MILLRACE_URL = "http://127.0.0.1:8080", PUBLIC_URL, API_KEY, WEBHOOK_SECRET, PORT = "3000" } = env;
if (!API_KEY || !WEBHOOK_SECRET?.startsWith("whsec_")) {
  throw new Error("Set API_KEY and WEBHOOK_SECRET, as docs/guides/uploads.md shows.");
}
const webhook = new Webhook(WEBHOOK_SECRET);
const card = "rs:fill:400:300/f:webp";

// A real application takes the seller from the session, and keeps the photos in its database.
const seller = 42;
/** @type {Map<string, {url: string, caption: string}>} */
const photos = new Map();

/** @type {"open" | "erasing" | "erased"} */
let folder = "open";

/** An error that the page shows to the seller. It has the fields of Millrace's errors. */
class Refusal extends Error {
  /** @param {number} status @param {string} title @param {ErrorOptions} [options] */
  constructor(status, title, options) {
    super(title, options);
    this.problem = { status, title };
  }
}

// Many files at once can exceed your rate limit, so also request the upload URLs with this function.
/** @type {(path: string, headers: Record<string, string>, body?: string) => Promise<Response>} */
async function post(path, headers, body) {
  for (let attempt = 1; ; attempt++) {
    const response = await fetch(`${MILLRACE_URL}/v1/${path}`, { method: "POST", headers, body });
    const seconds = Number(response.headers.get("Retry-After") ?? Infinity);
    if (response.ok || seconds > 5 || attempt === 10) return response;
    await response.body?.cancel();
    await setTimeout(1000 * (seconds + Math.random()));
  }
}

/** @type {(path: string, body: object) => Promise<any>} */
async function callMillrace(path, body) {
  const headers = { Authorization: `Bearer ${API_KEY}`, "Content-Type": "application/json" };
  const response = await post(path, headers, JSON.stringify(body));
  const result = /** @type {any} */ (await response.json());
  if (!response.ok) throw new Refusal(503, result.title, { cause: result });
  return result;
}

/** @returns {Promise<string>} A URL that accepts one photo. */
async function createUploadUrl() {
  const { url } = await callMillrace("originals:sign-upload", {
    path: `sellers/${seller}/${randomUUID()}`,
    baseUrl: PUBLIC_URL,
    formats: ["jpeg", "png", "webp", "heic"],
    bytesMax: 30_000_000,
    removeLocation: true,
    webhook: "uploads",
    context: { seller },
    prepare: [card],
  });
  // Uploaders retry by themselves, and a new URL would put a photo into the erased folder. The check comes last,
  // because an erasure can start while the URL is being signed.
  if (folder !== "open") throw new Refusal(403, "Your photos were erased, so uploads need a reload of this page");
  return url;
}

/**
 * Creates a resumable upload at a new URL. The browser then sends the file straight to Millrace.
 * @type {(request: IncomingMessage, response: ServerResponse) => Promise<void>}
 */
async function createTusUpload(request, response) {
  const url = new URL(await createUploadUrl());
  const tusHeaders = Object.entries(request.headers).filter(([name]) => /^(tus|upload)-/.test(name));
  const headers = Object.fromEntries(tusHeaders.map(([name, value]) => [name, String(value)]));
  const created = await post(`signed-uploads${url.search}`, headers);
  const location = created.headers.get("Location");
  response.writeHead(created.status, location ? { Location: new URL(location, url).href } : {});
  response.end(await created.text());
}

/** @param {IncomingMessage} request */
async function receiveEvent(request) {
  const headers = /** @type {Record<string, string>} */ (request.headers);
  const { type, data } = /** @type {any} */ (webhook.verify(await text(request), headers));
  if (type !== "original.stored") return;
  const { url } = await callMillrace("account/urls:sign", { source: data.source, options: card, baseUrl: PUBLIC_URL });
  // An event can arrive twice, so the path is the key.
  photos.set(data.path, { url, caption: `Seller ${data.context.seller}, ${data.width} × ${data.height}` });
}

async function eraseSeller() {
  folder = "erasing";
  const prefix = `sellers/${seller}/`;
  let step = await callMillrace("originals:erase", { prefix });
  while (!step.complete) {
    if (step.waitingFor) await setTimeout(2000);
    step = await callMillrace("originals:erase", { prefix, cursor: step.next });
  }
  photos.clear();
  folder = "erased";
}

/** @type {(path: string) => () => Promise<Buffer>} */
const file = (path) => () => readFile(new URL(path, import.meta.url));

function openPage() {
  if (folder === "erased") folder = "open";
  return file("index.html")();
}

/** @type {Record<string, [type: string, handle: (request: IncomingMessage, response: ServerResponse) => unknown]>} */
const routes = {
  "GET /": ["text/html", openPage],
  "GET /uppy.js": ["text/javascript", file("node_modules/uppy/dist/uppy.min.mjs")],
  "GET /uppy.css": ["text/css", file("node_modules/uppy/dist/uppy.min.css")],
  "GET /filepond.js": ["text/javascript", file("node_modules/filepond/dist/filepond.esm.min.js")],
  "GET /filepond.css": ["text/css", file("node_modules/filepond/dist/filepond.min.css")],
  "GET /photos": ["application/json", () => JSON.stringify([...photos.values()])],
  "DELETE /photos": ["text/plain", eraseSeller],
  "POST /upload-url": ["text/plain", createUploadUrl],
  [`POST /sellers/${seller}/uploads`]: ["text/plain", createTusUpload],
  "POST /webhook": ["text/plain", receiveEvent],
};

createServer(async (request, response) => {
  const route = routes[`${request.method} ${request.url}`];
  if (!route) return response.writeHead(404).end();
  const [type, handle] = route;
  try {
    const body = await handle(request, response);
    if (!response.writableEnded) response.writeHead(200, { "Content-Type": `${type}; charset=utf-8` }).end(body);
  } catch (error) {
    console.error(error);
    const { problem } = error instanceof Refusal ? error : new Refusal(500, "The marketplace's server has failed");
    if (!response.headersSent) response.writeHead(problem.status, { "Content-Type": "application/problem+json" });
    response.end(JSON.stringify(problem));
  }
}).listen(Number(PORT), "127.0.0.1", () => console.log(`Open http://127.0.0.1:${PORT}`));
