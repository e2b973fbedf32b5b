// This entry point has the code that needs a signing secret. Browser bundles get server-in-browser.ts instead.
export { ImageUrlSigner, type SignerOptions } from "./signer.js";
export { verifyWebhook, type BudgetEvent, type OriginalEvent, type WebhookEvent } from "./webhooks.js";
