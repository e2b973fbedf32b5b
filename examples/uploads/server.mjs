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

/** @type {(path: string, body: object) => Promise<any>} */
async function callMillrace(path, body) {
  const headers = { Authorization: `Bearer ${API_KEY}`, "Content-Type": "application/json" };
  const request = { method: "POST", headers, body: JSON.stringify(body) };
  const response = await fetch(`${MILLRACE_URL}/v1/${path}`, request);
  if (!response.ok) throw new Error(`Millrace rejected ${path}: ${await response.text()}`);
  return response.json();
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
  const created = await fetch(`${MILLRACE_URL}/v1/signed-uploads${url.search}`, { method: "POST", headers });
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
  const prefix = `sellers/${seller}/`;
  let step = await callMillrace("originals:erase", { prefix });
  while (!step.complete) {
    if (step.waitingFor) await setTimeout(2000);
    step = await callMillrace("originals:erase", { prefix, cursor: step.next });
  }
  photos.clear();
}

/** @type {(path: string) => () => Promise<Buffer>} */
const file = (path) => () => readFile(new URL(path, import.meta.url));

/** @type {Record<string, [type: string, handle: (request: IncomingMessage, response: ServerResponse) => unknown]>} */
const routes = {
  "GET /": ["text/html", file("index.html")],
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
    if (!response.headersSent) response.writeHead(500);
    response.end();
  }
}).listen(Number(PORT), "127.0.0.1", () => console.log(`Open http://127.0.0.1:${PORT}`));
