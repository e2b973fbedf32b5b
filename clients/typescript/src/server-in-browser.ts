// Replaces server.ts in browser bundles. It exports nothing, so that a bundler fails instead of shipping a secret.
export {};

throw new Error("@millrace/client/server handles secrets and must not run in a browser. Sign URLs on the server.");
