import { readError } from "./responses.js";
import { getRetryDelayMs, isRepeatable, type RetryOptions, sleep } from "./retries.js";
import { parseBaseUrl } from "./text.js";

/** An image file. Streams are not accepted, because a retry must send the body again. */
export type ImageBody = Blob | ArrayBuffer | Uint8Array;

export interface RequestOptions {
  /** Cancels the operation. The server might still process the request. */
  signal?: AbortSignal | undefined;
}

export interface ClientOptions extends RetryOptions {
  /** The server's URL, such as `https://images.example.com`. It can include a path. */
  baseUrl: string | URL;
  /** The API key. Never put one in code that runs in a browser. A server started with `--open` needs none. */
  apiKey?: string | undefined;
  /** Replaces the global `fetch`. */
  fetch?: typeof fetch | undefined;
}

export interface ApiRequest extends RequestOptions {
  /** Default: GET. */
  method?: string;
  headers?: Record<string, string>;
  body?: ImageBody | string;
}

/** Leaves time to upload the body at the server's minimum rate. */
function getDefaultTimeoutMs(body: RequestInit["body"]): number {
  const bytesPerMs = 16;
  const bytes = body instanceof Blob ? body.size : ((body as { byteLength?: number } | null)?.byteLength ?? 0);
  return 100_000 + Math.floor(bytes / bytesPerMs);
}

/** Sends requests with authentication, region redirects and retries. */
export class Transport {
  readonly #options: ClientOptions;
  readonly #baseUrl: URL;

  constructor(options: ClientOptions) {
    this.#options = options;
    this.#baseUrl = parseBaseUrl(options.baseUrl);
  }

  /** @param alwaysRepeatable True if a repeat is safe. If false, the method and the headers decide. */
  async send(path: string, request: ApiRequest, alwaysRepeatable = false): Promise<Response> {
    const url = this.#resolve(path);
    const method = (request.method ?? "GET").toUpperCase();
    const headers = this.#createHeaders(request);
    const init: RequestInit = { method, headers, body: (request.body ?? null) as BodyInit | null, redirect: "manual" };
    const repeatable = alwaysRepeatable || isRepeatable(method, headers);
    const start = performance.now();
    for (let retries = 0; ; retries++) {
      try {
        return await this.#sendOnce(url, init, request.signal);
      } catch (error) {
        const attempt = { repeatable, retries, elapsedMs: performance.now() - start };
        const delay = getRetryDelayMs(error, attempt, this.#options);
        if (delay === undefined) throw error;
        await sleep(delay, request.signal);
      }
    }
  }

  async #sendOnce(url: URL, init: RequestInit, signal?: AbortSignal): Promise<Response> {
    let response = await this.#fetch(url, init, signal);
    const location = getRegionLocation(url, response);
    if (location) response = await this.#fetch(location, init, signal);
    if (response.ok || response.status === 304) return response;
    throw await readError(response);
  }

  async #fetch(url: URL, init: RequestInit, signal?: AbortSignal): Promise<Response> {
    signal?.throwIfAborted();
    const { fetch = globalThis.fetch, timeoutMs = getDefaultTimeoutMs(init.body) } = this.#options;
    const controller = new AbortController();
    const cancel = () => {
      controller.abort(signal?.reason);
    };
    const timer = setTimeout(() => {
      controller.abort(new DOMException(`The server did not respond within ${timeoutMs} ms.`, "TimeoutError"));
    }, timeoutMs);
    signal?.addEventListener("abort", cancel);
    try {
      const response = await fetch(url, { ...init, signal: controller.signal });
      // Reading the body here puts it under the timeout, and lets an interrupted download be retried.
      return response.body && hasBody(response) ? new Response(await response.arrayBuffer(), response) : response;
    } finally {
      clearTimeout(timer);
      signal?.removeEventListener("abort", cancel);
    }
  }

  #createHeaders({ headers: given, body }: ApiRequest): Headers {
    const headers = new Headers(given);
    if (this.#options.apiKey) headers.set("Authorization", `Bearer ${this.#options.apiKey.trim()}`);
    if (body !== undefined && !headers.has("Content-Type")) {
      headers.set("Content-Type", typeof body === "string" ? "application/json" : "application/octet-stream");
    }
    return headers;
  }

  #resolve(path: string): URL {
    const url = new URL(path, this.#baseUrl);
    if (url.origin === this.#baseUrl.origin) return url;
    throw new TypeError(`The API key is sent only to ${this.#baseUrl.origin}. Use a URL that is relative to it.`);
  }
}

// Chromium gives these responses an empty body, which the Response constructor rejects.
function hasBody({ status }: Response): boolean {
  return status !== 204 && status !== 205 && status !== 304;
}

// The server that names the region already has the API key. The key is never sent after any other redirect, after a
// second redirect, or from HTTPS to plain HTTP.
function getRegionLocation(url: URL, { status, headers }: Response): URL | undefined {
  const location = headers.get("Location") ?? "";
  const isSafe = location.startsWith("https://") || location.startsWith(`${url.protocol}//`);
  return status === 307 && headers.has("Millrace-Region") && isSafe ? new URL(location) : undefined;
}
