import { readJson } from "./responses.js";

/** The properties of an image. */
export interface ImageInfo {
  /** The format, such as `jpeg`. */
  format: string;
  contentType: string;
  bytes: number;
  /** The displayed width in pixels, after the EXIF orientation is applied. */
  width: number;
  /** The displayed height in pixels. */
  height: number;
  /** The server's complete response, with fields such as `exif` and `thumbhash`. Its dimensions are as stored. */
  metadata: Record<string, unknown>;
}

/** The metadata options, such as `{ thumbhash: true, palette: 5 }`. */
export type InfoParts = Record<string, string | number | boolean | undefined>;

interface InfoResponse extends Record<string, unknown> {
  format: string;
  mime_type: string;
  size: number;
  width: number;
  height: number;
  orientation: number;
}

export async function readInfo(response: Response): Promise<ImageInfo> {
  const metadata = await readJson<InfoResponse>(response, "orientation");
  // The EXIF orientations 5 to 8 include a quarter turn.
  const [width, height] =
    metadata.orientation >= 5 ? [metadata.height, metadata.width] : [metadata.width, metadata.height];
  return { format: metadata.format, contentType: metadata.mime_type, bytes: metadata.size, width, height, metadata };
}
