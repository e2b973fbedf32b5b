// Uses the packed package against a real server, and prints one line for each observation. The .NET client runs the
// same scenarios in Millrace.Servers.Tests/Clients/Scenarios.cs, and PackedClientTests checks the lines and the images.
import { readFile, writeFile } from "node:fs/promises";
import { MillraceClient, MillraceError, uploadToUrl } from "@millrace/client";
import { ImageUrlSigner, verifyWebhook } from "@millrace/client/server";

const setting = (name: string) => process.env[name] ?? "";
const baseUrl = setting("BASE_URL");
const client = new MillraceClient({ baseUrl, apiKey: setting("API_KEY") });
const pair = { key: setting("SIGNING_KEY"), salt: setting("SIGNING_SALT") };
const signer = new ImageUrlSigner({ baseUrl, tenant: setting("TENANT"), ...pair });
const photo = await readFile(setting("PHOTO"));
const path = "a b/é%41+#?&.jpg";

function report(name: string, ...values: unknown[]): void {
  console.log(`${name}: ${values.map(String).join(" ")}`);
}

async function failure(operation: Promise<unknown>): Promise<string> {
  try {
    await operation;
    return "succeeded";
  } catch (error) {
    if (!(error instanceof MillraceError)) throw error;
    return [error.status, error.code, error.problem?.parameter].filter(Boolean).join(" ");
  }
}

async function convert(): Promise<void> {
  const image = await client.convert(photo, { width: 120, height: 120, fit: "cover", format: "webp" });
  await writeFile("converted", image.content);
  report("convert", image.contentType);
  report("bad parameter", await failure(client.convert(photo, { quality: 101 })));
  report("not an image", await failure(client.convert(new Blob(["This is not an image."]), {})));
  report("too large", await failure(client.convert(new Uint8Array(129 << 20), {})));
  report("wrong key", await failure(new MillraceClient({ baseUrl, apiKey: "mr_wrong" }).convert(photo, {})));
}

async function storeOriginals(): Promise<string> {
  const original = await client.originals.upload(path, photo, { ifNoneMatch: "*" });
  report("upload", original.source, original.contentType, original.width, original.height);
  report("upload again", await failure(client.originals.upload(path, photo, { ifNoneMatch: "*" })));
  report("replace", await failure(client.originals.upload(path, photo, { ifMatch: original.etag })));
  report("download", photo.equals(await client.originals.download(path)));
  report("find", (await client.originals.find(path))?.etag === original.etag, !(await client.originals.find("a b")));
  const history = await client.originals.getHistory();
  report("history", Boolean(history?.tenant), history?.id.length);
  const { url } = await client.originals.createUploadUrl("a b/signed.jpg", { bytesMax: photo.length });
  report("signed upload", (await uploadToUrl(url, photo)).source);
  report("signed upload too large", await failure(uploadToUrl(url, Buffer.concat([photo, Buffer.of(0)]))));
  for await (const item of client.originals.list("a b/")) report("list", item.path);
  report("copy", (await client.originals.copy(path, "c/d/e.jpg")).etag === original.etag);
  report("copy again", await failure(client.originals.copy(path, "c/d/e.jpg")));
  await client.originals.copy(path, "c/f.jpg");
  const focused = await client.originals.setFocalPoint("c/f.jpg", { x: 0.25, y: 1 }, { ifMatch: original.etag });
  report("focal point", focused.focalPoint?.x, focused.focalPoint?.y);
  report("stale focal point", await failure(client.originals.setFocalPoint("c/f.jpg", null, { ifMatch: '"old"' })));
  report("no focal point", (await client.originals.setFocalPoint("c/f.jpg", null)).focalPoint === undefined);
  report("move", (await client.originals.move("c/f.jpg", "c/g%.jpg")).source);
  report("from URL", await failure(client.originals.uploadFromUrl("c/h.jpg", "https://example.com/a.jpg")));
  for await (const item of client.originals.listFolder("c")) report("folder", item.path, !item.original);
  report("delete prefix", await client.originals.deletePrefix("c/"));
  return original.source;
}

async function useTrash(): Promise<void> {
  const { trash } = client.originals;
  const filter = { prefix: "c/", since: new Date(0) };
  const entries = [];
  for await (const entry of trash.list(filter)) entries.push(entry);
  report("trash", ...entries.map(({ original, reason }) => `${original.path} ${reason}`).sort());
  await client.originals.upload("c/g%.jpg", Buffer.concat([photo, Buffer.of(0)]));
  const { restored, skipped } = await trash.restoreAll(filter);
  report("restore all", restored, ...skipped.map((entry) => `${String(entry.path)} ${entry.code}`));
  const id = skipped[0]?.id ?? "";
  report("restore", await failure(trash.restore(id, "c/g%.jpg")));
  report("restore over", (await trash.restore(id, "c/g%.jpg", { overwrite: true })).bytes === photo.length);
  await client.originals.deletePrefix("c/");
  for await (const entry of trash.list({ prefix: "c/d/" })) await trash.delete(entry.id);
  await trash.setKeep(7200);
  report("empty trash", await trash.empty(filter), (await trash.getStatus()).keepSeconds);
  await client.originals.upload("e/a.jpg", Buffer.concat([photo, Buffer.of(1)]));
  const counted = await client.originals.erase("e/a.jpg", { dryRun: true });
  report("erase", counted.originals, (await client.originals.erasePrefix("e/")).originals);
}

async function requestUrls(source: string): Promise<void> {
  const options = { width: 200, height: 100, fit: "cover", format: "png", version: '"v/1"', extra: "fn:a b" } as const;
  for (const candidate of (await signer.srcset(source, [100, 300], options)).split(", ")) {
    const [url = "", descriptor = ""] = candidate.split(" ");
    await writeFile(descriptor, Buffer.from(await (await fetch(url)).arrayBuffer()));
  }
  report("changed URL", (await fetch((await signer.url(source, options)).replace("w:200", "w:201"))).status);
  report("expired URL", (await fetch(await signer.url(source, { expires: new Date(1_000_000) }))).status);
  report("unexpired URL", (await fetch(await signer.url(source, { expires: new Date("2999-01-01") }))).status);
}

async function runJobs(source: string): Promise<void> {
  const single = { transform: { width: 90 }, idempotencyKey: 'typescript "\\', keepSeconds: 7200 };
  const { id } = await client.jobs.submit(photo, single);
  const job = await client.jobs.wait(id);
  await writeFile("job", await client.jobs.download(job));
  report("job", job.state, Math.round((Date.parse(job.expiresAt) - Date.parse(job.acceptedAt)) / 1000));
  report("same key", (await client.jobs.submit(photo, single)).id === id);
  report("cancel", await failure(client.jobs.cancel(id)));
  await client.jobs.erase(id);
  report("erased job", await failure(client.jobs.cancel(id)));

  const transforms = { small: { width: 60, format: "webp" }, vector: { format: "svg" } };
  const named = await client.jobs.wait((await client.jobs.submit(photo, { transforms })).id);
  await writeFile("named", await client.jobs.download(named, "small"));
  report("named job", named.state, await failure(client.jobs.download(named, "vector")));

  const notified = await client.jobs.submit(source, { transform: { width: 30 }, webhook: "app" });
  const delivery = await fetch(`${setting("RECEIVER")}/${notified.id}`);
  const body = await delivery.text();
  const message = await verifyWebhook(setting("WEBHOOK_SECRET"), delivery.headers, body);
  report("webhook", message?.type, message?.data.id === notified.id);
  report("changed webhook", Boolean(await verifyWebhook(setting("WEBHOOK_SECRET"), delivery.headers, `${body} `)));
}

async function exceedRateLimit(): Promise<void> {
  const limited = { baseUrl, apiKey: setting("LIMITED_API_KEY") };
  const impatient = new MillraceClient({ ...limited, maxRetries: 0 });
  let outcome = "succeeded";
  for (let count = 0; count < 100 && outcome === "succeeded"; count++) {
    outcome = await failure(impatient.convert(photo, { width: 10 }));
  }
  report("without retries", outcome);
  report("with retries", await failure(new MillraceClient(limited).convert(photo, { width: 10 })));
}

await convert();
const source = await storeOriginals();
await useTrash();
await requestUrls(source);
await runJobs(source);
await exceedRateLimit();
await client.originals.delete(path);
await client.originals.delete("a b/signed.jpg");
report("deleted", await failure(client.originals.download(path)));
report("send", (await client.send("v1/jobs?limit=1")).status);
