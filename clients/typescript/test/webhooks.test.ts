import assert from "node:assert/strict";
import { createHmac } from "node:crypto";
import { test } from "node:test";
import { verifyWebhook } from "../src/server.js";

const key = Buffer.from("a key for the webhook tests");
const secret = `whsec_${key.toString("base64")}`;
const body = '{"type":"job.succeeded","timestamp":"2030-01-01T00:00:00.000Z","data":{"id":"é"}}';

function sign(ageSeconds = 0) {
  const timestamp = String(Math.floor(Date.now() / 1000) - ageSeconds);
  const signature = createHmac("sha256", key).update(`msg_1.${timestamp}.${body}`).digest("base64");
  // The first two entries stand for a malformed signature and for the signature of another secret.
  const signatures = `v1,! v1,AAAA v1,${signature}`;
  return { "webhook-id": "msg_1", "webhook-timestamp": timestamp, "webhook-signature": signatures };
}

test("a valid message is returned, for every type of headers and body", async () => {
  const expected = { ...(JSON.parse(body) as object), id: "msg_1" };

  assert.deepEqual(await verifyWebhook(secret, sign(), body), expected);
  assert.deepEqual(await verifyWebhook(secret, sign(), Buffer.from(body)), expected);
  assert.deepEqual(await verifyWebhook(secret, new Headers(sign()), await new Blob([body]).arrayBuffer()), expected);
});

test("a changed, old, future or unsigned message is rejected", async () => {
  assert.equal(await verifyWebhook(secret, sign(), `${body} `), undefined);
  for (const headers of [{ ...sign(), "webhook-id": "msg_2" }, sign(900), sign(-900), {}]) {
    assert.equal(await verifyWebhook(secret, headers, body), undefined);
  }
});

test("a malformed secret or a parsed body is an error", async () => {
  for (const malformed of ["", "whsec_", "whsec_!", key.toString("base64")]) {
    await assert.rejects(verifyWebhook(malformed, sign(), body), TypeError);
  }
  await assert.rejects(verifyWebhook(secret, sign(), JSON.parse(body) as string), TypeError);
});
