import { runErasure } from "./erasure.js";
import { describeProblem, MillraceError, type Problem } from "./errors.js";
import { getRetryAfterMs, readBytes, readJson } from "./responses.js";
import { createIdempotencyKey, sleep } from "./retries.js";
import { escape, formatQuery, toHex } from "./text.js";
import type { Transform } from "./transform.js";
import type { ApiRequest, ImageBody, RequestOptions, Transport } from "./transport.js";

const pollIntervalMs = 1000;
// Without this header, the server redirects to the result of a successful job.
const acceptJson = { Accept: "application/json" };

/** One transform, which is named `result`, or up to 16 named transforms. */
type JobTransforms =
  | { transform: Transform; transforms?: never }
  | { transforms: Record<string, Transform>; transform?: never };

export type JobRequest = JobTransforms & {
  /** The name of the webhook endpoint to notify when the job finishes. */
  webhook?: string | undefined;
  /** How long the server retains the results: 1 hour to 30 days. Default: 1 day. */
  keepSeconds?: number | undefined;
  /**
   * Makes a repeated submission return the existing job for 24 hours. Default: a random key for each submission, so
   * that the client's own retries create only one job.
   */
  idempotencyKey?: string | undefined;
};

export interface Job {
  id: string;
  state: "accepted" | "working" | "succeeded" | "partial" | "failed" | "cancelled" | "expired";
  /** The region that stores the job, if the service has several. */
  region?: string;
  acceptedAt: string;
  finishedAt?: string;
  expiresAt: string;
  /** One entry for each transform. */
  results: JobResult[];
}

/** The outcome of one transform of a job. The image's fields are absent until the image exists. */
export interface JobResult {
  name: string;
  /** The URL path of the image, if the image is available. */
  href?: string;
  /** The media type, such as `image/webp`. */
  type?: string;
  bytes?: number;
  width?: number;
  height?: number;
  sha256?: string;
  /** Whether the source image had missing or corrupt pixel data. */
  damaged?: boolean;
  warnings?: string;
  /** The error, if the transform failed. */
  problem?: Problem;
}

/** Submits jobs, waits for them and downloads their results. */
export class Jobs {
  readonly #transport: Transport;

  constructor(transport: Transport) {
    this.#transport = transport;
  }

  /**
   * Submits a job. Resolves after the server has stored the image and the job.
   *
   * @param image An image file, or a source such as `original:///photo.jpg` or an allowed HTTPS URL.
   */
  async submit(image: ImageBody | string, job: JobRequest, { signal }: RequestOptions = {}): Promise<Job> {
    const { webhook, keepSeconds, idempotencyKey = createIdempotencyKey() } = job;
    const headers = { "Idempotency-Key": `"${idempotencyKey.replace(/["\\]/g, "\\$&")}"` };
    if (typeof image !== "string" && job.transform) {
      const query = formatQuery({ ...job.transform, webhook, keepSeconds });
      return this.#send(`v1/jobs?${query}`, { method: "POST", headers, body: image, signal });
    }
    const source = typeof image === "string" ? image : await this.#upload(image, signal);
    const named = Object.entries(job.transforms ?? { result: job.transform });
    const transforms = Object.fromEntries(named.map(([name, transform]) => [name, formatQuery(transform)]));
    const body = JSON.stringify({ source, transforms, webhook, keepSeconds });
    return this.#send("v1/jobs", { method: "POST", headers, body, signal });
  }

  /** Returns the current status of a job. */
  get(id: string, { signal }: RequestOptions = {}): Promise<Job> {
    return this.#send(getUrl(id), { headers: acceptJson, signal });
  }

  /** Waits until a job has finished, successfully or not. Use `AbortSignal.timeout` to limit the wait time. */
  async wait(id: string, { signal }: RequestOptions = {}): Promise<Job> {
    const request = { headers: { ...acceptJson, Prefer: "wait=10" }, signal };
    for (;;) {
      const response = await this.#transport.send(getUrl(id), request);
      const job = await readJson<Job>(response, "state");
      if (job.state !== "accepted" && job.state !== "working") return job;
      await sleep(getRetryAfterMs(response) ?? pollIntervalMs, signal);
    }
  }

  /** Cancels a job. Fails with the code `job-begun` if processing has started. */
  cancel(id: string, { signal }: RequestOptions = {}): Promise<Job> {
    return this.#send(getUrl(id), { method: "DELETE", signal });
  }

  /** Permanently removes a job with its images. Waits if a worker has started the job. */
  async erase(id: string, { signal }: RequestOptions = {}): Promise<void> {
    await runErasure(() => this.#transport.send(`${getUrl(id)}:erase`, { method: "POST", signal }, true), { signal });
  }

  /** Downloads a result of a finished job, and verifies its hash. Rejects with the transform's error if it failed. */
  async download(job: Job, name = "result", { signal }: RequestOptions = {}): Promise<Uint8Array<ArrayBuffer>> {
    const { problem, sha256 } = job.results.find((result) => result.name === name) ?? {};
    if (problem) throw new MillraceError(describeProblem(problem), problem.status, problem);
    // The result's href would lack a path prefix that a proxy removes without telling the server.
    const response = await this.#transport.send(`${getUrl(job.id)}/result/${escape(name)}`, { signal });
    const bytes = await readBytes(response);
    if (sha256 === undefined || toHex(new Uint8Array(await crypto.subtle.digest("SHA-256", bytes))) === sha256) {
      return bytes;
    }
    throw new MillraceError("The result does not match its SHA-256 hash. Download it again.", response.status);
  }

  async #upload(image: ImageBody, signal?: AbortSignal): Promise<string> {
    const response = await this.#transport.send("v1/uploads", { method: "POST", body: image, signal }, true);
    return (await readJson<{ source: string }>(response, "source")).source;
  }

  async #send(path: string, request: ApiRequest): Promise<Job> {
    return readJson<Job>(await this.#transport.send(path, request), "state");
  }
}

function getUrl(id: string): string {
  return `v1/jobs/${escape(id)}`;
}
