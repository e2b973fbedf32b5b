// Verifies webhook signatures with the Standard Webhooks library. Each input line is a JSON object with the fields
// secret, headers and body (Base64). For each input line, prints the job ID and the message ID separated by a tab, or
// an empty line if verification fails.
import { Webhook } from "standardwebhooks";
import { createInterface } from "node:readline";

for await (const line of createInterface({ input: process.stdin })) {
  const { secret, headers, body } = JSON.parse(line);
  let result = "";
  try {
    const message = new Webhook(secret).verify(Buffer.from(body, "base64").toString("utf8"), headers);
    result = `${message.data.id}\t${headers["webhook-id"]}`;
  } catch (error) {
    console.error(String(error));
  }
  console.log(result);
}
