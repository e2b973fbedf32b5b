import { MillraceError } from "./errors.js";
import { toHex } from "./text.js";

const initialDelayMs = 500;
const maxDelayMs = 30_000;
const maxJitter = 0.25;
const transientStatuses = [408, 500, 502, 503, 504];
const connectErrorCodes = ["ECONNREFUSED", "ENOTFOUND", "EAI_AGAIN", "UND_ERR_CONNECT_TIMEOUT"];

/** The limits for retries and timeouts. */
export interface RetryOptions {
  /** The maximum number of retries of one request. 0 disables retries. Default: 3. */
  maxRetries?: number | undefined;
  /** The maximum time from the first attempt of a request to its last retry. Default: 60,000. */
  retryTimeoutMs?: number | undefined;
  /** The time limit for one attempt, including the transfers. Default: 100,000, plus 1,000 per 16 KB of upload. */
  timeoutMs?: number | undefined;
}

/**
 * Whether sending a request twice has the same effect and response as sending it once. A conditional write is
 * excluded, because its retry would fail the precondition.
 */
export function isRepeatable(method: string, headers: Headers): boolean {
  if (method === "GET" || method === "HEAD") return true;
  if (method === "PUT" || method === "DELETE") return !headers.has("If-Match") && !headers.has("If-None-Match");
  return headers.has("Idempotency-Key");
}

/** Returns the delay before the next attempt, or undefined if the request must not be retried. */
export function getRetryDelayMs(
  error: unknown,
  attempt: { repeatable: boolean; retries: number; elapsedMs: number },
  { maxRetries = 3, retryTimeoutMs = 60_000 }: RetryOptions,
): number | undefined {
  const mayRetry = hadNoEffect(error) || (attempt.repeatable && isTransient(error));
  if (!mayRetry || attempt.retries >= maxRetries) return undefined;
  const requested = error instanceof MillraceError ? (error.retryAfterMs ?? 0) : 0;
  const delay = Math.max(requested, Math.min(initialDelayMs * 2 ** attempt.retries, maxDelayMs));
  return attempt.elapsedMs + delay > retryTimeoutMs ? undefined : delay * (1 + Math.random() * maxJitter);
}

export function createIdempotencyKey(): string {
  return toHex(crypto.getRandomValues(new Uint8Array(16)));
}

export async function sleep(delayMs: number, signal?: AbortSignal | null): Promise<void> {
  signal?.throwIfAborted();
  await new Promise<void>((resolve) => {
    const finish = () => {
      clearTimeout(timer);
      signal?.removeEventListener("abort", finish);
      resolve();
    };
    const timer = setTimeout(finish, delayMs);
    signal?.addEventListener("abort", finish);
  });
  signal?.throwIfAborted();
}

function hadNoEffect(error: unknown): boolean {
  if (error instanceof MillraceError) {
    return error.status === 429 || (error.status === 409 && error.retryAfterMs !== undefined);
  }
  // Only Node reports why a request failed.
  const cause = error instanceof Error ? (error.cause as { code?: string } | null | undefined) : undefined;
  return connectErrorCodes.includes(cause?.code ?? "");
}

function isTransient(error: unknown): boolean {
  if (!(error instanceof MillraceError)) return true;
  if (error.code === "original-corrupt" || error.code === "store-damaged") return false;
  return transientStatuses.includes(error.status);
}
