const typePrefix = "urn:millrace:problem:";

/** An error that the server reported, as RFC 9457 problem details. */
export interface Problem {
  /** `urn:millrace:problem:` followed by the error code. */
  type: string;
  status: number;
  title?: string;
  /** What went wrong and what to do. The wording can change. */
  detail?: string;
  /** The name of the invalid parameter, if any. */
  parameter?: string;
  /** A description of the parameter's valid values. */
  allowed?: string;
  /** The ID of the request in the server's log. */
  job?: string;
}

/** The server returned an error or an unexpected response. Network failures reject with the error of `fetch`. */
export class MillraceError extends Error {
  override readonly name = "MillraceError";

  /** The stable error code, such as `rate-limited`. Undefined for other responses, such as a proxy's error page. */
  readonly code: string | undefined;

  constructor(
    message: string,
    /** The HTTP status. */
    readonly status: number,
    readonly problem?: Problem,
    /** The delay that the `Retry-After` header requested. */
    readonly retryAfterMs?: number,
  ) {
    super(message);
    this.code = problem?.type.startsWith(typePrefix) ? problem.type.slice(typePrefix.length) : undefined;
  }
}

export function describeProblem({ type, title = type, detail, allowed }: Problem): string {
  const heading = title && detail?.startsWith(title) ? undefined : title;
  return [heading, detail, allowed].flatMap((part) => (part ? [part.replace(/\.$/, "")] : [])).join(": ") + ".";
}
