import {
  type Candidate,
  formatPath,
  formatPrefix,
  formatSrcset,
  type ImageHost,
  type ImageUrlOptions,
  resize,
} from "./image-urls.js";
import { formatNextSrc } from "./next-src.js";
import { concat, fromHex, toBase64Url, toUtf8 } from "./text.js";

const hashBytes = 32;
// The default imageSizes and deviceSizes of Next.js.
const nextWidths: readonly number[] = [32, 48, 64, 96, 128, 256, 384, 640, 750, 828, 1080, 1200, 1920, 2048, 3840];

export interface SignerOptions extends ImageHost {
  /** The key of the signing pair, in hexadecimal. The constructor throws if it is undefined. */
  key: string | undefined;
  /** The salt of the signing pair, in hexadecimal. The constructor throws if it is undefined. */
  salt: string | undefined;
  /** The server's `Pictures:SignatureSize`, in bytes. Range: 1 to 32. Default: 32. */
  signatureSize?: number | undefined;
}

/** Builds and signs image URLs, without sending requests. */
export class ImageUrlSigner {
  readonly #prefix: string;
  readonly #key: Uint8Array<ArrayBuffer>;
  readonly #salt: Uint8Array;
  readonly #signatureSize: number;
  #imported: Promise<CryptoKey> | undefined;

  constructor(options: SignerOptions) {
    const [key, salt, size] = [fromHex(options.key), fromHex(options.salt), options.signatureSize ?? hashBytes];
    if (!key || !salt) throw new TypeError("Set key and salt to the signing pair, in hexadecimal.");
    if (!(size >= 1 && size <= hashBytes)) throw new RangeError(`signatureSize must be from 1 to ${hashBytes}.`);
    this.#prefix = formatPrefix(options);
    this.#key = key;
    this.#salt = salt;
    this.#signatureSize = size;
  }

  /** Returns the URL of an image. The source is a URL such as `original:///photo.jpg`. */
  async url(source: string, options: ImageUrlOptions = {}): Promise<string> {
    const path = formatPath(source, options);
    this.#imported ??= crypto.subtle.importKey("raw", this.#key, { name: "HMAC", hash: "SHA-256" }, false, ["sign"]);
    const signature = await crypto.subtle.sign("HMAC", await this.#imported, concat(this.#salt, toUtf8(path)));
    return this.#prefix + toBase64Url(new Uint8Array(signature, 0, this.#signatureSize)) + path;
  }

  /** Returns a `srcset` value. If the options have a width and a height, every URL has that aspect ratio. */
  async srcset(source: string, widths: readonly number[], options: ImageUrlOptions = {}): Promise<string> {
    return formatSrcset(await this.#signWidths(source, widths, options));
  }

  /**
   * Returns the `src` of a Next.js `<Image>` that uses the loader in `@millrace/client/next`. The value contains a
   * signature for each width, so that the loader needs no secret.
   *
   * @param widths The widths that the loader can choose from. Default: the default sizes of Next.js.
   */
  async nextSrc(source: string, options: ImageUrlOptions = {}, widths = nextWidths): Promise<string> {
    return formatNextSrc(await this.#signWidths(source, widths, options));
  }

  #signWidths(source: string, widths: readonly number[], options: ImageUrlOptions): Promise<Candidate[]> {
    return Promise.all(
      [...new Set(widths)].map(async (width) => [width, await this.url(source, resize(options, width))] as const),
    );
  }
}
