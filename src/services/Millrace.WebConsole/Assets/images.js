// Holds images in the browser and sends them to the API, so that their bytes never pass through the Blazor circuit.
// .NET refers to an image by its object URL.
const blobs = new Map();
let conversion = new AbortController();

function hold(blob) {
  const url = URL.createObjectURL(blob);
  blobs.set(url, blob);
  return url;
}

export function release(urls) {
  for (const url of urls) {
    if (blobs.delete(url)) URL.revokeObjectURL(url);
  }
}

// Reports each file that is chosen with the zone's input, or dropped anywhere on the page while the zone is shown.
export function watch(zone, receiver) {
  const input = zone.querySelector("input");
  const listeners = new AbortController();
  const report = (files) => {
    for (const file of [...files].slice(0, input.multiple ? undefined : 1)) {
      receiver.invokeMethodAsync("ReceiveAsync", { url: hold(file), name: file.name, bytes: file.size });
    }
  };
  const onDrag = (event) => {
    if (!zone.isConnected) return listeners.abort();
    if (!event.dataTransfer.types.includes("Files")) return;
    event.preventDefault();
    zone.toggleAttribute("data-dragging", event.type === "dragover");
    if (event.type === "drop") report(event.dataTransfer.files);
  };
  for (const type of ["dragover", "dragleave", "drop"]) {
    document.addEventListener(type, onDrag, { signal: listeners.signal });
  }
  input.addEventListener("change", () => {
    report(input.files);
    input.value = "";
  });
  input.disabled = false;
}

function describeProblem(status, body) {
  if (status === 0) return "The server could not be reached.";
  try {
    const { title, detail } = JSON.parse(body);
    return [title, detail].filter(Boolean).join(". ");
  } catch {
    return `The server responded with status ${status}.`;
  }
}

async function send(path, options) {
  const response = await fetch(`_api/${path}`, options).catch((error) => {
    throw error.name === "AbortError" ? error : new Error(describeProblem(0));
  });
  if (!response.ok) throw new Error(describeProblem(response.status, await response.text()));
  return response;
}

function post(path, blob, signal) {
  const headers = { "Content-Type": "application/octet-stream", Accept: "image/avif,image/webp,*/*" };
  return send(path, { method: "POST", body: blob, headers, signal });
}

function load(url) {
  return new Promise((resolve) => {
    const image = new Image();
    image.onload = () => resolve(image);
    image.onerror = () => resolve(null);
    image.src = url;
  });
}

// The server describes and renders the formats that the browser cannot display, such as TIFF and PDF.
async function describe(url, signal) {
  const blob = blobs.get(url);
  const file = { url, bytes: blob.size, type: blob.type };
  try {
    const image = await load(url);
    if (image) return { ...file, previewUrl: url, width: image.naturalWidth, height: image.naturalHeight };
    const info = await (await post("v1/images:info", blob, signal)).json();
    const preview = await (await post("v1/images:convert?format=webp&side-limit=1600", blob, signal)).blob();
    return { ...file, type: info.mime_type, previewUrl: hold(preview), width: info.width, height: info.height };
  } catch (error) {
    release([url]);
    throw error;
  }
}

async function toResult(action) {
  try {
    return { image: await action() };
  } catch (error) {
    return { error: error.message };
  }
}

export function open(url) {
  return toResult(() => describe(url));
}

export function download(path) {
  return toResult(async () => describe(hold(await (await send(path)).blob())));
}

// A conversion cancels the previous one, whose options are outdated.
export function convert(url, query) {
  conversion.abort();
  const { signal } = (conversion = new AbortController());
  return toResult(async () => {
    const response = await post(`v1/images:convert?${query}`, blobs.get(url), signal);
    const duration = /convert;dur=([\d.]+)/.exec(response.headers.get("Server-Timing"));
    const image = await describe(hold(await response.blob()), signal);
    return { ...image, milliseconds: duration && Number(duration[1]) };
  });
}

// Resolves to an error message, or to null on success. Unlike fetch, XMLHttpRequest reports the upload's progress.
export function upload(url, path, mayReplace, progress) {
  return new Promise((resolve) => {
    const request = new XMLHttpRequest();
    request.open("PUT", `_api/${path}`);
    request.setRequestHeader("Content-Type", "application/octet-stream");
    if (!mayReplace) request.setRequestHeader("If-None-Match", "*");
    request.upload.onprogress = ({ loaded, total }) => {
      // The call fails if the user has left the page.
      progress.invokeMethodAsync("Report", Math.floor((100 * loaded) / (total || 1))).catch(() => request.abort());
    };
    request.onloadend = () =>
      resolve([200, 201].includes(request.status) ? null : describeProblem(request.status, request.responseText));
    request.send(blobs.get(url));
  });
}
