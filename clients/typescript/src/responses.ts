import { describeProblem, MillraceError, type Problem } from "./errors.js";

/** Returns the JSON body, after checking that it is an object with the given field. */
export async function readJson<T extends object>(response: Response, field: keyof T): Promise<T> {
  const body = await parseObject(response);
  if (body && field in body) return body as T;
  throw new MillraceError(
    "The response is not the expected JSON. Check that the URL points to a Millrace server.",
    response.status,
  );
}

export async function readBytes(response: Response): Promise<Uint8Array<ArrayBuffer>> {
  return new Uint8Array(await response.arrayBuffer());
}

export async function readError(response: Response): Promise<MillraceError> {
  const body = await parseObject(response);
  const problem = body && "type" in body && typeof body.type === "string" ? (body as Problem) : undefined;
  const message = problem ? describeProblem(problem) : describeStatus(response);
  return new MillraceError(message, response.status, problem, getRetryAfterMs(response));
}

/** Reads the `Retry-After` header, which is a number of seconds or a date. */
export function getRetryAfterMs(response: Response): number | undefined {
  const text = response.headers.get("Retry-After") ?? "";
  const delay = /^\d+$/.test(text) ? Number(text) * 1000 : Date.parse(text) - Date.now();
  return Number.isNaN(delay) ? undefined : Math.max(0, delay);
}

function describeStatus(response: Response): string {
  // Browsers hide the status and the location of a redirect.
  if (response.type !== "opaqueredirect" && !response.headers.has("Location")) {
    return `The server returned status ${response.status}.`;
  }
  const location = response.headers.get("Location") ?? "another URL";
  return `The server redirected to ${location}. If you trust that server with your API key, use its URL.`;
}

async function parseObject(response: Response): Promise<object | null> {
  const text = await response.text();
  try {
    const value: unknown = JSON.parse(text);
    return typeof value === "object" ? value : null;
  } catch {
    return null;
  }
}

/** A response that can be followed by another. */
export interface Step {
  next?: string | null;
}

/** Repeats a request with the cursor of its previous response, until there is none. */
export async function* follow<T extends Step>(send: (cursor?: string) => Promise<T>): AsyncGenerator<T, void> {
  let cursor: string | undefined;
  do {
    const step = await send(cursor);
    yield step;
    cursor = step.next ?? undefined;
  } while (cursor !== undefined);
}
