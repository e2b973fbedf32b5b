// This entry point runs everywhere, including browsers. Code that needs a signing secret belongs in server.ts.
export { type ConvertedImage, MillraceClient } from "./client.js";
export type { EraseOptions, Erasure } from "./erasure.js";
export { MillraceError, type Problem } from "./errors.js";
export { type ImageHost, ImageUrlBuilder, type ImageUrlOptions, versionOf } from "./image-urls.js";
export type { ImageInfo, InfoParts } from "./info.js";
export type { Job, JobRequest, JobResult, Jobs } from "./jobs.js";
export type { CopyOptions, FolderEntry, ListOptions, MoveOptions, Original, Originals } from "./originals.js";
export type { FocalPoint, FocalPointOptions, UploadOptions, UploadUrl, UploadUrlOptions } from "./originals.js";
export { type OriginalsHistory, uploadToUrl } from "./originals.js";
export type { Preparation, PreparedSize, PrepareOptions } from "./preparation.js";
export type { ProgressOptions, UploadProgress } from "./progress.js";
export type { RetryOptions } from "./retries.js";
export type { Transform } from "./transform.js";
export type { ApiRequest, ClientOptions, ImageBody, RequestOptions } from "./transport.js";
export type { RestoreOptions, RestoreResult, SkippedEntry } from "./trash.js";
export type { Trash, TrashEntry, TrashFilter, TrashStatus } from "./trash.js";
