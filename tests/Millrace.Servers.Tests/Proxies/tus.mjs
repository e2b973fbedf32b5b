// Uploads a file to several URLs at once, with the tus-js-client of Uppy. Prints a line for each response and outcome.
import console from "node:console";
import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { createRequire } from "node:module";
import { argv, exit, stdin } from "node:process";
import { Readable } from "node:stream";
import { setTimeout } from "node:timers/promises";
import { URL } from "node:url";

const tus = createRequire(new URL("../../../examples/uploads/", import.meta.url))("tus-js-client");

/**
 * @type {{targets: {url: string, ca: string | null}[], host: string, file: string, options: object,
 *   bytesPerSecond?: number, stallAt?: number}}
 */
const input = JSON.parse(argv[2]);
const file = await readFile(input.file);
const inputClosed = once(stdin.resume(), "end");
const pieceBytes = 500;

// The link stalls at one offset until the standard input is closed.
async function* send(start, end) {
  for (let offset = start; offset < end; offset += pieceBytes) {
    if (offset === input.stallAt) await inputClosed;
    if (input.bytesPerSecond) await setTimeout(1000 * pieceBytes / input.bytesPerSecond);
    yield file.subarray(offset, Math.min(offset + pieceBytes, end));
  }
}

const source = {
  size: file.length,
  slice: async (start, end) => ({ value: Object.assign(Readable.from(send(start, end)), { size: end - start }) }),
  close() {},
};

await Promise.all(input.targets.map(async ({ url, ca }, number) => {
  const { promise, resolve } = Promise.withResolvers();
  new tus.Upload(file, {
    ...input.options,
    endpoint: url,
    headers: { Host: input.host },
    httpStack: new tus.DefaultHttpStack({ ca }),
    fileReader: { openFile: async () => source },
    onAfterResponse: (request, response) => console.log(number, request.getMethod(), String(response.getStatus())),
    onSuccess: () => resolve("stored"),
    onError: (error) => resolve(error.message),
  }).start();
  console.log(number, await promise);
}));
exit();
