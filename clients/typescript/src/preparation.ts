import type { RequestOptions } from "./transport.js";

export interface PrepareOptions extends RequestOptions {
  /** Whether to only count the conversions. */
  dryRun?: boolean | undefined;
}

export interface Preparation {
  /** The number of conversions that were started, or that a dry run would start. */
  conversions: number;
  prepared: PreparedSize[];
}

/** The result of one entry of `prepare`. */
export interface PreparedSize {
  options: string;
  /** The formats that are cached, such as `webp`. */
  formats: string[];
  /** The error, if at least one format could not be cached. */
  problem?: { type: string; detail: string };
}
