import { MillraceError } from "./errors.js";
import { type ImageInfo, type InfoParts, readInfo } from "./info.js";
import { Jobs } from "./jobs.js";
import { Originals } from "./originals.js";
import { readBytes } from "./responses.js";
import { formatQuery } from "./text.js";
import type { Transform } from "./transform.js";
import { type ApiRequest, type ClientOptions, type ImageBody, type RequestOptions, Transport } from "./transport.js";

export interface ConvertedImage {
  content: Uint8Array<ArrayBuffer>;
  /** The media type, such as `image/webp`. */
  contentType: string;
  /** The entity tag, including its quotes. */
  etag: string | undefined;
  /** The warning codes from the `Millrace-Warning` header, if any. */
  warnings: string | undefined;
}

/** A client for the Millrace HTTP API. Error responses reject with a {@link MillraceError}, after any retries. */
export class MillraceClient {
  /** Stored originals. The API key needs the `jobs` scope. */
  readonly originals: Originals;
  /** Background conversions. The API key needs the `jobs` scope. */
  readonly jobs: Jobs;
  readonly #transport: Transport;

  constructor(options: ClientOptions) {
    this.#transport = new Transport(options);
    this.originals = new Originals(this.#transport);
    this.jobs = new Jobs(this.#transport);
  }

  /** Converts an image and returns the result. The API key needs the `convert` scope. */
  async convert(image: ImageBody, transform: Transform, { signal }: RequestOptions = {}): Promise<ConvertedImage> {
    const path = `v1/images:convert?${formatQuery(transform)}`;
    const response = await this.#transport.send(path, { method: "POST", body: image, signal }, true);
    const contentType = response.headers.get("Content-Type") ?? "";
    if (!contentType.startsWith("image/")) {
      const message = "The response is not an image. Check that the URL points to a Millrace server.";
      throw new MillraceError(message, response.status);
    }
    return {
      content: await readBytes(response),
      contentType,
      etag: response.headers.get("ETag") ?? undefined,
      warnings: response.headers.get("Millrace-Warning") ?? undefined,
    };
  }

  /**
   * Describes an image, which is billed as a conversion. The API key needs the `convert` scope.
   *
   * @param image An image file, or a source such as `original:///photo.jpg` or an allowed HTTPS URL.
   */
  async info(image: ImageBody | string, parts: InfoParts = {}, { signal }: RequestOptions = {}): Promise<ImageInfo> {
    if (typeof image === "string") {
      const url = `v1/sources:info?${formatQuery({ ...parts, source: image })}`;
      return readInfo(await this.#transport.send(url, { signal }));
    }
    const request = { method: "POST", body: image, signal };
    return readInfo(await this.#transport.send(`v1/images:info?${formatQuery(parts)}`, request, true));
  }

  /**
   * Sends any request with the API key, and returns a response with status 2xx or 304.
   *
   * A request is always retried if it had no effect, as after status 429. After other transient failures, only these
   * requests are retried: GET, HEAD, unconditional PUT and DELETE, and requests with an `Idempotency-Key` header.
   *
   * @param path A URL that is relative to `baseUrl`, such as `v1/account/usage`.
   */
  send(path: string, request: ApiRequest = {}): Promise<Response> {
    return this.#transport.send(path, request);
  }
}
