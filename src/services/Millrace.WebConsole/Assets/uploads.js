// Stores files as originals. The queue is in the browser, so it continues while the Blazor circuit is disconnected.
/* global AbortController, AbortSignal, Element, XMLHttpRequest */
/* global addEventListener, clearTimeout, crypto, document, setTimeout */
import { ApiError, getJson } from "./api.js";

/** @typedef {{ path: string, bytes: number, sha256: string, etag: string, focalPoint?: object }} Original */

/**
 * @typedef {object} Upload
 * @property {string} path
 * @property {File | null} file Null if the file could not be read.
 * @property {"waiting" | "sending" | "stored" | "conflict" | "failed" | "skipped"} state
 * @property {string} key The idempotency key, with which a retry succeeds if only the response was lost.
 * @property {boolean} [isChecked] Whether the path was free, or the user chose to replace its original.
 * @property {Original} [existing] The original that was at the path when it was last looked up.
 * @property {number} sent
 * @property {string} [error]
 */

const concurrency = 4;
const attemptsMax = 9;
const delayMaxMs = 15_000;
const stallMs = 75_000;
const reportIntervalMs = 200;
const listedMax = 20;

/** @type {Upload[]} */
let uploads = [];
/** @type {{ path: string, previousSha256: string, sha256: string }[]} */
const replacements = [];
let cancellation = new AbortController();
let running = 0;
let retrying = 0;
let version = 0;

/** @param {Upload["state"][]} states */
const select = (...states) => uploads.filter((upload) => states.includes(upload.state));

/** @param {number} milliseconds */
const sleep = (milliseconds) => new Promise((resolve) => setTimeout(resolve, milliseconds));

/** @param {Uint8Array} bytes */
const toHex = (bytes) => Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join("");

/**
 * Unlike fetch, XMLHttpRequest reports the progress of an upload.
 * @param {Upload} upload
 * @param {AbortSignal} signal
 * @returns {Promise<string>} The body of the response.
 */
function put(upload, signal) {
  return new Promise((resolve, fail) => {
    const request = new XMLHttpRequest();
    const abort = () => request.abort();
    let stall = setTimeout(abort, stallMs);
    signal.addEventListener("abort", abort);
    request.open("PUT", `_api/v1/originals/${upload.path.split("/").map(encodeURIComponent).join("/")}`);
    request.setRequestHeader("Content-Type", "application/octet-stream");
    request.setRequestHeader("Idempotency-Key", upload.key);
    if (upload.existing) request.setRequestHeader("If-Match", upload.existing.etag);
    else request.setRequestHeader("If-None-Match", "*");
    request.upload.onprogress = ({ loaded }) => {
      clearTimeout(stall);
      stall = setTimeout(abort, stallMs);
      upload.sent = loaded;
      version++;
    };
    request.onloadend = () => {
      clearTimeout(stall);
      signal.removeEventListener("abort", abort);
      if (request.status === 200 || request.status === 201) resolve(request.responseText);
      else fail(new ApiError(request.status, request.responseText));
    };
    request.send(upload.file);
  });
}

/**
 * Finds the original at a path in any Unicode form. Each segment can have another form, because a folder may have been
 * typed on a keyboard (NFC) while the file name comes from macOS (NFD).
 * @param {string[]} segments The rest of the path.
 * @param {string} folder
 * @param {{ signal: AbortSignal }} options
 * @returns {Promise<Original | undefined>}
 */
async function find([segment, ...rest], folder, options) {
  const spellings = new Set([segment, segment.normalize("NFC"), segment.normalize("NFD")]);
  for (const spelling of spellings) {
    const path = folder + spelling + (rest.length > 0 ? "/" : "");
    if (rest.length > 0 && spellings.size === 1) return find(rest, path, options);
    const [first] = (await getJson(`v1/originals?limit=1&prefix=${encodeURIComponent(path)}`, options)).originals;
    const found = first && rest.length > 0 ? await find(rest, path, options) : first?.path === path && first;
    if (found) return found;
  }
  return undefined;
}

/**
 * Looks the path up first, so that a file is not sent in vain. An existing original keeps its path, and a new one gets
 * the NFC form.
 * @param {Upload} upload
 * @param {AbortSignal} signal
 * @returns {Promise<Upload["state"]>}
 */
async function attempt(upload, signal) {
  // A file that was moved or changed after it was chosen would otherwise look like a network failure.
  await upload.file?.slice(0, 1).arrayBuffer();
  if (!upload.isChecked) {
    const options = { signal: AbortSignal.any([signal, AbortSignal.timeout(stallMs)]) };
    const existing = await find(upload.path.split("/"), "", options);
    upload.path = existing?.path ?? upload.path.normalize("NFC");
    upload.existing = existing;
    if (existing) return (await isSame(upload, existing)) ? "stored" : "conflict";
    upload.isChecked = true;
  }
  signal.throwIfAborted();
  const { path, sha256 } = JSON.parse(await put(upload, signal));
  const previousSha256 = upload.existing?.sha256;
  if (previousSha256 && previousSha256 !== sha256) replacements.push({ path, previousSha256, sha256 });
  return "stored";
}

/**
 * Browsers offer hashing only on HTTPS and localhost.
 * @param {Upload} upload
 * @param {{ bytes: number, sha256: string }} original
 */
async function isSame({ file }, original) {
  if (!crypto.subtle || file?.size !== original.bytes) return false;
  return toHex(new Uint8Array(await crypto.subtle.digest("SHA-256", await file.arrayBuffer()))) === original.sha256;
}

/**
 * @param {Upload} upload
 * @param {AbortSignal} signal
 * @returns {Promise<Upload["state"]>}
 */
async function store(upload, signal) {
  for (let failures = 0; !signal.aborted; ) {
    try {
      return await attempt(upload, signal);
    } catch (error) {
      const status = error instanceof ApiError ? error.status : undefined;
      upload.error = error instanceof ApiError ? error.message : "The browser could not read the file.";
      if (signal.aborted) break;

      // Someone else has changed the path, so the next attempt looks it up again.
      if (status === 412) upload.isChecked = false;
      // The rate limit only slows the queue down.
      if (status !== 429 && (![0, 408, 412, 502, 503, 504].includes(status ?? -1) || ++failures === attemptsMax)) {
        return "failed";
      }
      const weight = status === 429 ? 0 : 1;
      [upload.sent, retrying] = [0, retrying + weight];
      version++;
      await Promise.race([sleep(Math.min(500 * 2 ** failures, delayMaxMs)), whenAborted(signal)]);
      retrying -= weight;
    }
  }
  return "skipped";
}

/** @param {AbortSignal} signal */
const whenAborted = (signal) => new Promise((resolve) => signal.addEventListener("abort", resolve, { once: true }));

async function work() {
  for (let upload; (upload = uploads.find(({ state }) => state === "waiting")); version++) {
    upload.state = "sending";
    upload.state = await store(upload, cancellation.signal);
  }
  running--;
  document.documentElement.toggleAttribute("data-uploading", running > 0);
}

function start() {
  version++;
  document.documentElement.toggleAttribute("data-uploading", true);
  for (let free = concurrency - running; free > 0; free--) {
    running++;
    void work();
  }
}

/** @param {{ path: string, file: File }[]} files */
export function enqueue(files) {
  if (running === 0) uploads = select("conflict", "failed");
  const paths = new Set(files.map(({ path }) => path.normalize("NFC")));
  uploads = uploads.filter(({ path, state }) => state === "sending" || !paths.has(path.normalize("NFC")));
  for (const { path, file } of files) {
    uploads.push({ path, file, state: "waiting", key: toHex(crypto.getRandomValues(new Uint8Array(16))), sent: 0 });
  }
  start();
}

/**
 * Reports a file or folder that cannot be uploaded.
 * @param {string} path
 * @param {string} error
 */
export function reject(path, error) {
  uploads.push({ path, file: null, state: "failed", key: "", sent: 0, error });
}

/**
 * Resolves to the state of the queue as soon as it differs from a known version.
 * @param {number} known
 */
export async function watch(known) {
  do await sleep(reportIntervalMs);
  while (version === known);
  const [conflicts, failures] = [select("conflict"), select("failed")];
  let [bytes, bytesDone] = [0, 0];
  for (const { file, state, sent } of uploads) {
    bytes += file?.size ?? 0;
    if (state !== "waiting") bytesDone += state === "sending" ? sent : (file?.size ?? 0);
  }
  return {
    version,
    total: uploads.length,
    stored: select("stored").length,
    skipped: select("skipped").length,
    remaining: select("waiting", "sending").length,
    conflicts: conflicts.length,
    focalPoints: conflicts.filter(({ existing }) => existing?.focalPoint).length,
    replaced: replacements.length,
    failed: failures.length,
    bytes,
    bytesDone,
    isRetrying: retrying > 0,
    conflictPaths: conflicts.slice(0, listedMax).map(({ path }) => path),
    failures: failures.slice(0, listedMax).map(({ path, error }) => ({ path, error })),
  };
}

/** @param {number} start */
export function listReplacements(start) {
  return replacements.slice(start, start + listedMax);
}

/** @param {number} count */
export function forgetReplacements(count) {
  replacements.splice(0, count);
}

/** @type {Record<string, () => void>} */
const commands = {
  cancel() {
    for (const upload of select("waiting")) upload.state = "skipped";
    cancellation.abort();
    cancellation = new AbortController();
  },
  retry() {
    for (const upload of select("failed")) if (upload.file) upload.state = "waiting";
  },
  replace() {
    for (const upload of select("conflict")) Object.assign(upload, { state: "waiting", isChecked: true });
  },
  skip() {
    for (const upload of select("conflict")) upload.state = "skipped";
  },
  dismiss() {
    uploads = select("waiting", "sending");
  },
};

document.addEventListener("click", ({ target }) => {
  const name = target instanceof Element && target.closest("[data-uploads]")?.getAttribute("data-uploads");
  if (!name) return;
  commands[name]();
  start();
});

addEventListener("beforeunload", (event) => {
  if (running > 0) event.preventDefault();
});
