// A Next.js loader is synchronous and runs in browsers, so it cannot sign. The server instead signs every width in
// advance, and passes the URLs to the loader in the `src` property:
//
//   WIDEST_URL#millrace=HEAD,TAIL,640=MIDDLE,750=MIDDLE
//
// All URLs share their first HEAD and last TAIL characters, so only the middle of each is listed. A browser that
// receives the value directly ignores the fragment.
import type { Candidate } from "./image-urls.js";

const marker = "#millrace=";

export function formatNextSrc(candidates: Candidate[]): string {
  const sorted = [...candidates].sort(([first], [second]) => first - second);
  const widest = sorted.at(-1)?.[1];
  if (widest === undefined) throw new RangeError("Specify at least one width.");
  const urls = sorted.map(([, url]) => url);
  const head = countShared(urls, (url, index) => url[index]);
  const tail = countShared(urls.map((url) => url.slice(head)), (url, index) => url.at(-1 - index));
  const middles = sorted.map(([width, url]) => `${width}=${url.slice(head, url.length - tail)}`);
  return widest + marker + [head, tail, ...middles].join(",");
}

/** Returns the URL of the narrowest image that has at least the given width, or else that of the widest image. */
export function selectFromNextSrc(src: string, width: number): string {
  const [widest = src, list] = src.split(marker);
  if (list === undefined) return src;
  const [head, tail, ...entries] = list.split(",");
  const middle = entries.find((entry) => parseInt(entry, 10) >= width)?.split("=")[1];
  if (middle === undefined) return widest;
  return widest.slice(0, Number(head)) + middle + widest.slice(widest.length - Number(tail));
}

function countShared(texts: string[], getCharacter: (text: string, index: number) => string | undefined): number {
  const [first = ""] = texts;
  let count = 0;
  while (count < first.length && texts.every((text) => getCharacter(text, count) === getCharacter(first, count))) {
    count++;
  }
  return count;
}
