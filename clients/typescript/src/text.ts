/** Returns a base URL with a trailing slash, so that relative URLs keep its path. */
export function parseBaseUrl(baseUrl: string | URL): URL {
  if (!/^https?:\/\//i.test(String(baseUrl))) {
    throw new TypeError("Set baseUrl to the server's HTTP or HTTPS URL, such as https://images.example.com.");
  }
  const url = new URL(baseUrl);
  return new URL(url.origin + (url.pathname.endsWith("/") ? url.pathname : `${url.pathname}/`));
}

/** Percent-encodes every character except the unreserved ones, so that no browser or proxy changes the text. */
export function escape(value: string | number | boolean): string {
  return encodeURIComponent(value).replace(/[!'()*]/g, (mark) => `%${mark.charCodeAt(0).toString(16).toUpperCase()}`);
}

/** Formats the parameters that have a value. */
export function formatQuery(parameters: Record<string, string | number | boolean | undefined>): string {
  return Object.entries(parameters)
    .flatMap(([name, value]) => (value === undefined ? [] : [`${escape(name)}=${escape(value)}`]))
    .join("&");
}

export function formatTime(time: Date | string | undefined): string | undefined {
  return time instanceof Date ? time.toISOString() : time;
}

export function toUtf8(text: string): Uint8Array<ArrayBuffer> {
  return new TextEncoder().encode(text);
}

export function toBase64Url(bytes: Uint8Array): string {
  const binary = Array.from(bytes, (byte) => String.fromCharCode(byte)).join("");
  return btoa(binary).replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
}

/** Decodes Base64, or returns undefined if the text is invalid. */
export function fromBase64(text: string): Uint8Array<ArrayBuffer> | undefined {
  try {
    return Uint8Array.from(atob(text), (character) => character.charCodeAt(0));
  } catch {
    return undefined;
  }
}

export function toHex(bytes: Uint8Array): string {
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join("");
}

/** Decodes hexadecimal digits, or returns undefined if the text is empty or invalid. */
export function fromHex(text = ""): Uint8Array<ArrayBuffer> | undefined {
  if (!/^([0-9a-f]{2})+$/i.test(text)) return undefined;
  return Uint8Array.from(text.match(/../g) ?? [], (pair) => parseInt(pair, 16));
}

export function concat(first: Uint8Array, second: Uint8Array): Uint8Array<ArrayBuffer> {
  const bytes = new Uint8Array(first.length + second.length);
  bytes.set(first);
  bytes.set(second, first.length);
  return bytes;
}
