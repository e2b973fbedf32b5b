import type { Original } from "./originals.js";
import { escape, parseBaseUrl, toBase64Url, toUtf8 } from "./text.js";

const resizingTypes = { inside: "fit", cover: "fill", stretch: "force" };

export interface ImageUrlOptions {
  /** The name of a preset. The other options override the preset's values. */
  preset?: string | undefined;
  width?: number | undefined;
  height?: number | undefined;
  /** Whether the image is scaled to fit inside the box, cropped to cover it, or stretched. */
  fit?: "inside" | "cover" | "stretch" | undefined;
  /** The output format, such as `webp`, or `auto` to let the `Accept` header decide. */
  format?: string | undefined;
  /** The output quality, from 1 to 100. */
  quality?: number | undefined;
  /**
   * Text that changes the URL but not the image, such as `versionOf(original)`. Browsers and CDNs keep a URL with a
   * version for a year, so change the version when the source changes.
   */
  version?: string | undefined;
  expires?: Date | undefined;
  /** Other URL options, such as `g:sm/bl:5`. Never include untrusted text. */
  extra?: string | undefined;
}

export interface ImageHost {
  /** The start of image URLs: the URL of the server or of its CDN. */
  baseUrl: string | URL;
  /** The tenant ID for the `/t/TENANT` prefix. Omit it with `Pictures:Site`, or if the tenant has the host name. */
  tenant?: string | undefined;
}

/** Builds unsigned image URLs, for a server or a tenant that allows them. */
export class ImageUrlBuilder {
  readonly #prefix: string;

  constructor(host: ImageHost) {
    this.#prefix = formatPrefix(host);
  }

  /** Returns the URL of an image. The source is a URL such as `original:///photo.jpg`. */
  url(source: string, options: ImageUrlOptions = {}): string {
    return `${this.#prefix}unsafe${formatPath(source, options)}`;
  }

  /** Returns a `srcset` value. If the options have a width and a height, every URL has that aspect ratio. */
  srcset(source: string, widths: readonly number[], options: ImageUrlOptions = {}): string {
    return formatSrcset([...new Set(widths)].map((width) => [width, this.url(source, resize(options, width))]));
  }
}

/** Returns the `version` for an original's URLs. It changes with the content and with the focal point. */
export function versionOf({ sha256, focalPoint }: Pick<Original, "sha256" | "focalPoint">): string {
  const point = focalPoint ? [focalPoint.x.toFixed(4), focalPoint.y.toFixed(4)] : [];
  return [sha256.slice(0, 16), ...point].join("-");
}

/** A width and the URL of the image with that width. */
export type Candidate = readonly [width: number, url: string];

export function formatSrcset(candidates: Candidate[]): string {
  return candidates.map(([width, url]) => `${url} ${width}w`).join(", ");
}

/** Returns the part of a URL that precedes the signature. */
export function formatPrefix({ baseUrl, tenant }: ImageHost): string {
  return parseBaseUrl(baseUrl).href + (tenant ? `t/${escape(tenant)}/` : "");
}

/** Returns the part of a URL that the signature covers. It has no character that a browser would escape. */
export function formatPath(source: string, options: ImageUrlOptions): string {
  if (!source) throw new TypeError("The source must be a URL such as original:///photo.jpg.");
  const named = Object.entries({
    pr: options.preset,
    rt: options.fit && resizingTypes[options.fit],
    w: options.width,
    h: options.height,
    f: options.format,
    q: options.quality,
    cb: options.version?.replace(/^"|"$/g, ""),
    exp: options.expires && Math.floor(options.expires.getTime() / 1000),
  }).flatMap(([name, value]) => (value === undefined || value === "" ? [] : [`${name}:${escape(value)}`]));
  const extra = (options.extra ?? "").split("/").filter(Boolean).map(escapeOption);
  return `/${[...named, ...extra, toBase64Url(toUtf8(source))].join("/")}`;
}

/** Returns the options for another width, with the same aspect ratio. */
export function resize(options: ImageUrlOptions, width: number): ImageUrlOptions {
  if (!Number.isInteger(width) || width < 1) throw new RangeError(`A width must be a positive integer, not ${width}.`);
  if (!options.height) return { ...options, width };
  if (!options.width) throw new TypeError("A srcset with a height also needs a width.");
  return { ...options, width, height: Math.max(1, Math.round((options.height * width) / options.width)) };
}

// Keeps the separators, and any escapes that the option already has.
function escapeOption(option: string): string {
  return option.split(/(:|%[0-9a-f]{2})/i).map((part, index) => (index % 2 ? part : escape(part))).join("");
}
