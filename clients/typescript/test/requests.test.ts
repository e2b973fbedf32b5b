import assert from "node:assert/strict";
import { test, type TestContext } from "node:test";
import { type ApiRequest, type ClientOptions, type Job, MillraceClient } from "../src/index.js";

const baseUrl = "https://eu.example.com/base";
const image = new Uint8Array([1, 2, 3]);
const job: Job = { id: "1", state: "succeeded", acceptedAt: "", expiresAt: "", results: [] };

const ok = (body: object = job) => new Response(JSON.stringify(body));
const status = (code: number, headers = {}) => new Response("<html>", { status: code, headers });

/** Creates a client that receives the given outcomes in order. Retry delays are recorded and skipped. */
function script(context: TestContext, outcomes: (Response | Error)[], options: Partial<ClientOptions> = {}) {
  const requests: Request[] = [];
  const delays: number[] = [];
  const timeoutMs = 12_345_678;
  context.mock.method(globalThis, "setTimeout", (callback: () => void, delay: number) => {
    if (delay === timeoutMs) return;
    delays.push(delay);
    queueMicrotask(callback);
  });
  const fetch: typeof globalThis.fetch = (url, init) => {
    const outcome = outcomes[requests.push(new Request(url, init)) - 1] ?? assert.fail("Too many requests");
    return outcome instanceof Error ? Promise.reject(outcome) : Promise.resolve(outcome);
  };
  return { client: new MillraceClient({ baseUrl, apiKey: "mr_key", timeoutMs, fetch, ...options }), requests, delays };
}

const refused = new TypeError("fetch failed", { cause: { code: "ECONNREFUSED" } });
const retryCases: [name: string, request: ApiRequest, failure: Response | Error, attempts: number][] = [
  ["GET after 503", {}, status(503), 2],
  ["GET after 404", {}, status(404), 1],
  ["GET after a broken connection", {}, new TypeError("terminated"), 2],
  ["POST after 429", { method: "POST" }, status(429), 2],
  ["POST after a refused connection", { method: "POST" }, refused, 2],
  ["POST after 503", { method: "POST" }, status(503), 1],
  ["POST after a broken connection", { method: "POST" }, new TypeError("terminated"), 1],
  ["idempotent POST after 503", { method: "POST", headers: { "Idempotency-Key": "a" } }, status(503), 2],
  ["PUT after 502", { method: "PUT" }, status(502), 2],
  ["conditional PUT after 502", { method: "PUT", headers: { "If-Match": "*" } }, status(502), 1],
];
for (const [name, request, failure, attempts] of retryCases) {
  test(`${name} has ${attempts} attempts`, async (context) => {
    const { client, requests } = script(context, [failure, ok()]);

    const [outcome] = await Promise.allSettled([client.send("v1/x", request)]);

    assert.deepEqual([requests.length, outcome.status], [attempts, attempts === 2 ? "fulfilled" : "rejected"]);
  });
}

test("a retry waits for Retry-After, and repeats the body and the idempotency key", async (context) => {
  const { client, requests, delays } = script(context, [status(503, { "Retry-After": "40" }), ok()]);

  await client.jobs.submit(image, { transform: { width: 5 } });

  assert.deepEqual(delays.map((delay) => delay >= 40_000 && delay <= 50_000), [true]);
  assert.equal(new Set(requests.map((request) => request.headers.get("Idempotency-Key") ?? Symbol())).size, 1);
  for (const request of requests) {
    assert.equal(request.url, `${baseUrl}/v1/jobs?width=5`);
    assert.deepEqual(new Uint8Array(await request.arrayBuffer()), image);
  }
});

test("after a lost response, a deletion affects only the version that it found", async (context) => {
  const hash = "a".repeat(64);
  const changed = new Response('{"type":"urn:millrace:problem:precondition-failed"}', { status: 412 });
  const { client, requests } = script(context, [status(200, { ETag: `W/"${hash}-gzip"` }), status(502), changed]);

  await client.originals.delete("a");

  assert.deepEqual(requests.map((request) => request.headers.get("If-Match")), [null, `"${hash}"`, `"${hash}"`]);
});

test("an error names its title once", async (context) => {
  const problem = { type: "damaged", title: "The image is damaged", detail: "The image is damaged: it is truncated." };
  const { client } = script(context, [new Response(JSON.stringify(problem), { status: 422 })]);

  await assert.rejects(client.originals.upload("a", image), { message: problem.detail });
});

test("after a lost response, an upload repeats its idempotency key", async (context) => {
  const { client, requests } = script(context, [status(502), ok({ source: "" })]);

  await client.originals.upload("a", image, { ifNoneMatch: "*" });

  assert.equal(new Set(requests.map((request) => request.headers.get("Idempotency-Key") ?? Symbol())).size, 1);
});

test("retries end at the limits with the last error", async (context) => {
  const tooLate = status(429, { "Retry-After": "3600" });
  const { client, requests } = script(context, [status(503), status(502), tooLate], { maxRetries: 1 });

  await assert.rejects(client.send("v1/x"), { name: "MillraceError", status: 502, code: undefined });
  await assert.rejects(client.send("v1/x"), { status: 429, retryAfterMs: 3_600_000 });
  assert.equal(requests.length, 3);
});

test("the API key follows only one redirect, to another region, and never to plain HTTP", async (context) => {
  const redirect = (location: string) => status(307, { Location: location, "Millrace-Region": "eu" });
  const other = "https://us.example.com/v1/jobs/1";
  const { client, requests } = script(context, [
    ...[redirect(other), ok()],
    ...[redirect(other), redirect(other)],
    redirect("http://us.example.com/"),
    status(307, { Location: other }),
  ]);

  await client.jobs.get("1");
  for (let count = 0; count < 3; count++) await assert.rejects(client.jobs.get("1"), { status: 307 });
  await assert.rejects(client.send(other), TypeError);

  assert.deepEqual([requests[1]?.url, requests[1]?.headers.get("Authorization")], [other, "Bearer mr_key"]);
  assert.deepEqual([requests.length, requests[0]?.redirect], [6, "manual"]);
});

test("waiting polls until the job has finished, and listing follows the cursor", async (context) => {
  const pages = [ok({ originals: [{ path: "a" }], next: "a&b" }), ok({ originals: [{ path: "b" }], next: null })];
  const { client, requests } = script(context, [ok({ ...job, state: "working" }), ok(), ...pages]);

  assert.equal((await client.jobs.wait("1")).state, "succeeded");
  const paths = [];
  for await (const { path } of client.originals.list()) paths.push(path);

  assert.deepEqual(paths, ["a", "b"]);
  assert.equal(new URL(requests[3]?.url ?? "").searchParams.get("cursor"), "a&b");
});

test("downloads keep the path prefix of the base URL", async (context) => {
  const { client, requests } = script(context, [status(200)]);

  await client.jobs.download({ ...job, results: [{ name: "result", href: "/v1/jobs/1/result" }] });

  assert.equal(requests[0]?.url, `${baseUrl}/v1/jobs/1/result/result`);
});

test("unexpected responses, corrupt results and dot segments are errors", async (context) => {
  const { client } = script(context, [status(200), status(200), status(200)]);
  const finished = { ...job, results: [{ name: "result", href: "/r", sha256: "00" }] };

  await assert.rejects(client.jobs.get("1"), { name: "MillraceError" });
  await assert.rejects(client.convert(image, {}), { name: "MillraceError" });
  await assert.rejects(client.jobs.download(finished), { name: "MillraceError" });
  await assert.rejects(client.originals.delete("../jobs/1"), TypeError);
});

test("a timeout is retried, and a cancellation is not", async () => {
  let attempts = 0;
  const fetch: typeof globalThis.fetch = (_, init) =>
    new Promise((_resolve, reject) => {
      attempts++;
      init?.signal?.addEventListener("abort", () => {
        reject(init.signal?.reason as Error);
      });
    });
  const client = new MillraceClient({ baseUrl, fetch, timeoutMs: 1, maxRetries: 1 });
  const controller = new AbortController();

  await assert.rejects(client.send("v1/x"), { name: "TimeoutError" });
  const canceled = client.send("v1/x", { signal: controller.signal });
  controller.abort();

  await assert.rejects(canceled, { name: "AbortError" });
  assert.equal(attempts, 3);
});

test("the default timeout leaves time for an upload at 16 KB per second", async (context) => {
  const { client, delays } = script(context, [status(200), status(200), status(200)], { timeoutMs: undefined });
  const image = new Uint8Array(4_000_000);

  await client.send("v1/x");
  await client.send("v1/x", { method: "PUT", body: image });
  await client.send("v1/x", { method: "PUT", body: new Blob([image]) });

  assert.deepEqual(delays, [100_000, 350_000, 350_000]);
});

test("restoreAll follows the cursor past an empty step, and reports each skipped path once", async (context) => {
  const skip = (id: string) => [{ id, path: "a/1", code: "precondition-failed" }];
  const { client, requests } = script(context, [
    ok({ restored: 2, skipped: skip("1"), next: "x" }),
    status(503),
    ok({ restored: 0, skipped: [], next: "y" }),
    ok({ restored: 1, skipped: skip("2"), next: null }),
  ]);

  const result = await client.originals.trash.restoreAll({ prefix: "a/", since: new Date(0) });

  assert.deepEqual(result, { restored: 3, skipped: skip("1") });
  assert.deepEqual(await requests[3]?.json(), { prefix: "a/", since: "1970-01-01T00:00:00.000Z", cursor: "y" });
});

test("a mistaken argument never empties the whole trash", async (context) => {
  const { client, requests } = script(context, [ok({ deleted: 1 })]);
  const { trash } = client.originals;

  await assert.rejects(trash.delete(undefined as never));
  for (const filter of ["shoes/", { folder: "shoes/" }, { until: new Date("never") }, ["id"]]) {
    await assert.rejects(trash.empty(filter as never));
  }

  assert.equal(requests.length, 0);
});

test("info returns the displayed dimensions of a file or a source", async (context) => {
  const stored = { format: "jpeg", mime_type: "image/jpeg", size: 3, width: 40, height: 30 };
  const { client, requests } = script(context, [ok({ ...stored, orientation: 6 }), ok({ ...stored, orientation: 3 })]);

  const infos = [await client.info(image), await client.info("original:///a b.jpg", { thumbhash: true })];

  assert.deepEqual(infos.map(({ width, height }) => `${width}x${height}`), ["30x40", "40x30"]);
  assert.equal(requests[1]?.url, `${baseUrl}/v1/sources:info?thumbhash=true&source=original%3A%2F%2F%2Fa%20b.jpg`);
});

test("an upload sends its follow-up, and a listing its period", async (context) => {
  const { client, requests } = script(context, [ok({ source: "original:///a" }), ok({ originals: [] })]);

  await client.originals.upload("a", image, { webhook: "app", context: { n: 1 }, prepare: ["pr:card", "w:8/f:png"] });
  await client.originals.list("a", { since: new Date(0) }).next();

  const [upload, listing] = requests.map((request) => Object.fromEntries(new URL(request.url).searchParams));
  assert.deepEqual(upload, { webhook: "app", context: '{"n":1}', prepare: "pr:card,w:8/f:png" });
  assert.deepEqual(listing, { prefix: "a", since: "1970-01-01T00:00:00.000Z", limit: "1000" });
});

test("prepare repeats its request until the sizes are done", async (context) => {
  const prepared = [{ options: "w:8", formats: ["jpeg"] }];
  const steps = [ok({ conversions: 1, done: false, prepared: [] }), ok({ conversions: 0, done: true, prepared })];
  const { client } = script(context, steps);

  assert.deepEqual(await client.originals.prepare("a", ["w:8"]), { conversions: 1, prepared });
});

test("an erasure polls with its cursor, and reports the final response", async (context) => {
  const nothing = { originals: 0, trashEntries: 0, jobs: 0, events: 0, uploads: 0 };
  const erased = { ...nothing, originals: 2, versionsRemain: true };
  const accepted = ok({ ...nothing, complete: false, next: "task", waitingFor: "a backup" });
  const { client, requests } = script(context, [accepted, ok({ ...erased, complete: true })]);
  const waits: string[] = [];

  const result = await client.originals.erasePrefix("a/", { onWait: (text) => waits.push(text) });

  assert.deepEqual([result, waits], [erased, ["a backup"]]);
  assert.deepEqual(await requests[1]?.json(), { prefix: "a/", cursor: "task" });
});
