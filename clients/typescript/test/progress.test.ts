import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { buffer } from "node:stream/consumers";
import { test } from "node:test";
import { type UploadProgress, uploadToUrl } from "../src/index.js";

test("uploadToUrl reports the progress of each attempt, and sends the whole file with its length", async (context) => {
  const file = randomBytes(200_000);
  const received: [string | undefined, boolean][] = [];
  const server = createServer((request, response) => {
    void buffer(request).then((body) => {
      received.push([request.headers["content-length"], body.equals(file)]);
      response.writeHead(received.length === 1 ? 503 : 201).end('{"source": "original:///a"}');
    });
  }).listen(0, "127.0.0.1");
  context.after(() => server.close());
  await once(server, "listening");
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/v1/signed-uploads?token=a`;
  const reports: UploadProgress[] = [];

  const original = await uploadToUrl(url, file, { onProgress: (progress) => reports.push(progress) });

  const attempt = [0, 65_536, 131_072, 196_608, 200_000].map((loaded) => ({ loaded, total: file.length }));
  assert.equal(original.source, "original:///a");
  assert.deepEqual(received, [["200000", true], ["200000", true]]);
  assert.deepEqual(reports, [...attempt, ...attempt]);
});
