import type { Original } from "./originals.js";
import type { PreparedSize } from "./preparation.js";
import { concat, fromBase64, toUtf8 } from "./text.js";

const secretPrefix = "whsec_";
const toleranceSeconds = 300;

/** A webhook message whose signature is valid. */
export interface WebhookEvent {
  /** The message ID. A message can arrive more than once, always with the same ID. */
  id: string;
  type: "job.succeeded" | "job.partial" | "job.failed" | "job.cancelled";
  timestamp: string;
  /** The job's outcome. `data.id` is the job's ID. */
  data: { id: string; [field: string]: unknown };
}

/**
 * A message about a monthly budget. If an endpoint lists these types, cast the result of `verifyWebhook` to
 * `WebhookEvent | BudgetEvent | undefined`.
 */
export interface BudgetEvent extends Pick<WebhookEvent, "id" | "timestamp"> {
  type: "budget.warning" | "budget.exceeded";
  data: { id: string; tenant: string; owner: "operator" | "tenant"; conversions: number; hard: boolean; used: number };
}

/**
 * A message about a stored upload. If an upload names the endpoint, cast the result of `verifyWebhook` to
 * `WebhookEvent | OriginalEvent | undefined`.
 */
export interface OriginalEvent extends Pick<WebhookEvent, "id" | "timestamp"> {
  type: "original.stored";
  data: Omit<Original, "focalPoint"> & {
    id: string;
    format: string;
    /** A ThumbHash in Base64. It is absent if the server cannot decode the file. */
    thumbhash?: string;
    context?: Record<string, unknown>;
    prepared?: PreparedSize[];
  };
}

/** The headers of a Fetch API request or of a Node.js request. */
type RequestHeaders = Pick<Headers, "get"> | Record<string, string | string[] | undefined>;

/**
 * Verifies a webhook message, which follows the Standard Webhooks specification.
 *
 * @param secret The endpoint's secret, which starts with `whsec_`.
 * @param body The raw request body, before any JSON parsing.
 * @returns The message, or undefined if its signature is invalid or it was not sent within five minutes of now.
 */
export async function verifyWebhook(
  secret: string,
  headers: RequestHeaders,
  body: string | ArrayBuffer | Uint8Array,
): Promise<WebhookEvent | undefined> {
  const key = await importSecret(secret);
  const bytes = toBytes(body);
  const [id, timestamp] = [getHeader(headers, "webhook-id"), getHeader(headers, "webhook-timestamp")];
  if (!(Math.abs(Date.now() / 1000 - Number(timestamp)) <= toleranceSeconds)) return undefined;
  const signed = concat(toUtf8(`${id}.${timestamp}.`), bytes);
  // The header has one signature for each secret while a secret is being rotated.
  for (const entry of getHeader(headers, "webhook-signature").split(" ")) {
    const signature = entry.startsWith("v1,") ? fromBase64(entry.slice(3)) : undefined;
    if (signature && (await crypto.subtle.verify("HMAC", key, signature, signed))) {
      return { ...(JSON.parse(new TextDecoder().decode(bytes)) as Omit<WebhookEvent, "id">), id };
    }
  }
  return undefined;
}

function importSecret(secret: string): Promise<CryptoKey> {
  const bytes = secret.startsWith(secretPrefix) ? fromBase64(secret.slice(secretPrefix.length)) : undefined;
  if (!bytes?.length) throw new TypeError("The webhook secret must be whsec_ followed by Base64.");
  return crypto.subtle.importKey("raw", bytes, { name: "HMAC", hash: "SHA-256" }, false, ["verify"]);
}

function toBytes(body: string | ArrayBuffer | Uint8Array): Uint8Array {
  if (typeof body === "string") return toUtf8(body);
  // Frameworks such as Express pass a parsed object by default, and its type is often `any`.
  if (!("byteLength" in body)) throw new TypeError("Pass the raw request body, before any JSON parsing.");
  return new Uint8Array(body);
}

function getHeader(headers: RequestHeaders, name: string): string {
  const value = typeof headers.get === "function" ? headers.get(name) : (headers as Record<string, unknown>)[name];
  return typeof value === "string" ? value : "";
}
