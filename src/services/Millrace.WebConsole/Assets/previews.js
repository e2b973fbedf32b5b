// Requests the playground's conversions and holds their results, so that no image passes through the Blazor circuit.
// .NET refers to an image by its object URL, and repeats a call whose result was lost with the connection.
/* global AbortController, Image, URL, fetch */
import { ApiError, getJson, send } from "./api.js";

/** @type {Map<string, Blob>} */
const blobs = new Map();

/** @type {Map<string, Promise<string>>} */
const stored = new Map();

/** @type {Map<string, AbortController>} */
const conversions = new Map();

/** @param {Blob} blob */
export function hold(blob) {
  const url = URL.createObjectURL(blob);
  blobs.set(url, blob);
  return url;
}

/** @param {string[]} urls */
export function release(urls) {
  for (const url of urls) {
    stored.delete(url);
    if (blobs.delete(url)) URL.revokeObjectURL(url);
  }
}

/** @param {() => Promise<unknown>} action */
async function toOutcome(action) {
  try {
    return { value: await action() };
  } catch (error) {
    return { error: error instanceof Error ? error.message : String(error) };
  }
}

/**
 * Returns the request for an operation on a source, which is either an object URL or a name that the server knows.
 * @param {"convert" | "info"} operation
 * @param {string} source
 * @param {string} query
 * @param {AbortSignal} [signal]
 * @returns {[string, RequestInit]}
 */
function toRequest(operation, source, query, signal) {
  const body = blobs.get(source);
  const headers = { Accept: "image/avif,image/webp,*/*" };
  if (!body) {
    const parameters = [`source=${encodeURIComponent(source)}`, query].filter(Boolean).join("&");
    return [`v1/sources:${operation}?${parameters}`, { headers, signal }];
  }
  const type = { "Content-Type": "application/octet-stream" };
  return [`v1/images:${operation}?${query}`, { method: "POST", body, headers: { ...headers, ...type }, signal }];
}

/** @param {string} url */
async function load(url) {
  const image = Object.assign(new Image(), { src: url });
  return image.decode().then(
    () => image,
    () => null,
  );
}

/** @param {string} source */
async function readInfo(source) {
  const { mime_type: type, size: bytes, width, height, orientation } = await getJson(...toRequest("info", source, ""));
  return orientation > 4 ? { type, bytes, width: height, height: width } : { type, bytes, width, height };
}

export function loadSample() {
  return toOutcome(async () => hold(await (await fetch("_assets/sample.jpg")).blob()));
}

/**
 * Sends a file to the server once, as a temporary source. If the plan has no uploads, the file stays in the browser.
 * @param {string} url
 */
export function store(url) {
  const upload = async () => {
    try {
      const [, options] = toRequest("info", url, "");
      return (await getJson("v1/uploads", options)).source;
    } catch (error) {
      stored.delete(url);
      if (error instanceof ApiError && error.status === 403) return url;
      throw error;
    }
  };
  const source = stored.get(url) ?? upload();
  stored.set(url, source);
  return toOutcome(() => source);
}

/**
 * Stores a file in place of an original, unless that original has changed. The value is the hash of the file.
 * @param {string} url It is also the idempotency key, so a repeated call does not conflict with the first one.
 * @param {string} path The original's path in the API.
 * @param {string} etag
 */
export function replace(url, path, etag) {
  const headers = { "Content-Type": "application/octet-stream", "Idempotency-Key": url, "If-Match": etag };
  return toOutcome(async () => {
    try {
      return (await getJson(path, { method: "PUT", body: blobs.get(url), headers })).sha256;
    } catch (error) {
      if (!(error instanceof ApiError && error.status === 412)) throw error;
      throw new Error("The original was replaced or deleted in the meantime.", { cause: error });
    }
  });
}

/** @param {string} source */
export function describe(source) {
  return toOutcome(() => readInfo(source));
}

/**
 * @param {string} channel A conversion cancels the previous one of its channel, whose options are outdated.
 * @param {string} source
 * @param {string} query
 */
export function convert(channel, source, query) {
  conversions.get(channel)?.abort();
  const controller = new AbortController();
  conversions.set(channel, controller);
  return toOutcome(async () => {
    const { body, headers } = await send(...toRequest("convert", source, query, controller.signal));
    const duration = /convert;dur=([\d.]+)/.exec(headers.get("Server-Timing") ?? "");
    const url = hold(body);
    const file = { url, type: body.type, bytes: body.size, milliseconds: duration && Number(duration[1]) };
    const image = await load(url);
    if (image) return { ...file, previewUrl: url, width: image.naturalWidth, height: image.naturalHeight };

    // The server renders the formats that the browser cannot display, such as TIFF.
    const preview = await send(...toRequest("convert", url, "format=png", controller.signal));
    return { ...(await readInfo(url)), ...file, previewUrl: hold(preview.body) };
  });
}
