// Verifies webhook signatures with the Standard Webhooks library. Each input line is a JSON object with the fields
// secret, headers and body (Base64). For each input line, prints the job ID, the message ID and the data of an upload's
// event separated by tabs, or an empty line if verification fails.
import { Webhook } from "standardwebhooks";
import { createInterface } from "node:readline";

for await (const line of createInterface({ input: process.stdin })) {
  const { secret, headers, body } = JSON.parse(line);
  let result = "";
  try {
    const message = new Webhook(secret).verify(Buffer.from(body, "base64").toString("utf8"), headers);
    const upload = message.type === "original.stored" ? JSON.stringify(message.data) : "";
    result = `${message.data.id}\t${headers["webhook-id"]}\t${upload}`;
  } catch (error) {
    console.error(String(error));
  }
  console.log(result);
}
