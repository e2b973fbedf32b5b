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
  const response = await globalThis.fetch(`${MILLRACE_URL}/v1/${path}`, request);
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

/** @param {import("node:http").IncomingMessage} request */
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

/** @type {Record<string, [type: string, handle: (request: import("node:http").IncomingMessage) => unknown]>} */
const routes = {
  "GET /": ["text/html", file("index.html")],
  "GET /uppy.js": ["text/javascript", file("node_modules/uppy/dist/uppy.min.mjs")],
  "GET /uppy.css": ["text/css", file("node_modules/uppy/dist/uppy.min.css")],
  "GET /filepond.js": ["text/javascript", file("node_modules/filepond/dist/filepond.esm.min.js")],
  "GET /filepond.css": ["text/css", file("node_modules/filepond/dist/filepond.min.css")],
  "GET /photos": ["application/json", () => JSON.stringify([...photos.values()])],
  "DELETE /photos": ["text/plain", eraseSeller],
  "POST /upload-url": ["text/plain", createUploadUrl],
  "POST /webhook": ["text/plain", receiveEvent],
};

createServer(async (request, response) => {
  const route = routes[`${request.method} ${request.url}`];
  if (!route) return response.writeHead(404).end();
  const [type, handle] = route;
  try {
    const body = await handle(request);
    response.writeHead(200, { "Content-Type": `${type}; charset=utf-8` }).end(body);
  } catch (error) {
    console.error(error);
    response.writeHead(500).end();
  }
}).listen(Number(PORT), "127.0.0.1", () => console.log(`Open http://127.0.0.1:${PORT}`));
