// Verifies one webhook signature with the Standard Webhooks library and prints the event type. The input is a JSON
// object with the fields secret, headers and body (Base64). Exits with an error if verification fails.
import { Webhook } from "standardwebhooks";
import { readFileSync } from "node:fs";

const { secret, headers, body } = JSON.parse(readFileSync(0, "utf8"));
const message = new Webhook(secret).verify(Buffer.from(body, "base64").toString("utf8"), headers);
console.log(message.type);
