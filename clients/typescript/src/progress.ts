/** How much of a file has been sent. A retry starts again at 0. */
export interface UploadProgress {
  /** The number of bytes that have been sent. */
  loaded: number;
  /** The size of the file in bytes. */
  total: number;
}

export interface ProgressOptions {
  /** Called as the file is sent. The server still checks the file after `loaded` has reached `total`. */
  onProgress?: ((progress: UploadProgress) => void) | undefined;
}

type Listener = (progress: UploadProgress) => void;

const chunkBytes = 64 * 1024;

/** Creates a replacement for `fetch` that reports how much of a request body has been sent. */
export function createProgressFetch(onProgress: Listener): typeof fetch {
  // Browsers either cannot stream a request body, or can do so only over HTTP/2.
  const send = typeof XMLHttpRequest === "undefined" ? sendStream : sendXhr;
  return (url, init = {}) => send(url as URL, init, new Blob([init.body as BlobPart]), onProgress);
}

function sendStream(url: URL, init: RequestInit, file: Blob, onProgress: Listener): Promise<Response> {
  let loaded = 0;
  const body = new ReadableStream<Uint8Array>({
    async pull(controller) {
      onProgress({ loaded, total: file.size });
      if (loaded === file.size) {
        controller.close();
        return;
      }
      const chunk = new Uint8Array(await file.slice(loaded, loaded + chunkBytes).arrayBuffer());
      loaded += chunk.length;
      controller.enqueue(chunk);
    },
  });
  const headers = new Headers(init.headers);
  headers.set("Content-Length", String(file.size));
  return fetch(url, { ...init, headers, body, duplex: "half" } as RequestInit);
}

function sendXhr(url: URL, init: RequestInit, file: Blob, onProgress: Listener): Promise<Response> {
  return new Promise((resolve, reject) => {
    const request = new XMLHttpRequest();
    request.open(init.method ?? "PUT", url);
    new Headers(init.headers).forEach((value, name) => {
      request.setRequestHeader(name, value);
    });
    request.upload.onprogress = ({ loaded }) => {
      onProgress({ loaded, total: file.size });
    };
    request.onload = () => {
      resolve(new Response(request.responseText || null, { status: request.status, headers: readHeaders(request) }));
    };
    request.onerror = () => {
      reject(new TypeError("The upload failed because of a network error."));
    };
    init.signal?.addEventListener("abort", () => {
      request.abort();
      reject(init.signal?.reason as Error);
    });
    request.send(file);
  });
}

function readHeaders(request: XMLHttpRequest): Headers {
  const headers = new Headers();
  for (const [, name = "", value = ""] of request.getAllResponseHeaders().matchAll(/^([^:\r\n]+): (.*)$/gm)) {
    headers.append(name, value);
  }
  return headers;
}
