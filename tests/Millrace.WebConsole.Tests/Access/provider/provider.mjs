// Runs oidc-provider, and prints its issuer. The optional argument is the audience of its access tokens, which are then
// JWTs. Without it, they are opaque, and only the UserInfo endpoint has the user's claims.
/* global URL, console, process */
import { generateKeyPairSync, randomUUID } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import Provider from "oidc-provider";

const audience = process.argv[2];
const resource = "https://api.example.org";
const users = {
  member: { name: "Team Member", email: "member@example.org", email_verified: true, groups: ["ops"] },
  guest: { name: "Guest", email: "member@example.org", email_verified: false, groups: ["visitors"] },
  // Entra ID sends up to 200 groups. Above that, it sends a reference to its API instead.
  joiner: { groups: [...Array.from({ length: 199 }, () => randomUUID()), "ops"], hd: "example.org" },
  overage: {
    _claim_names: { groups: "src1" },
    _claim_sources: { src1: { endpoint: "https://graph.example.org/groups" } },
    hd: "example.org",
  },
  // A private Google account can have a company's verified address. Only the company's own accounts have this claim.
  employee: { email: "member@example.org", email_verified: true, hd: "example.org" },
};

const server = createServer().listen(0, "127.0.0.1");
await once(server, "listening");
// This host is another site than 127.0.0.1, as a real provider's is.
const issuer = `http://localhost:${server.address().port}`;
const provider = new Provider(issuer, {
  clients: [
    {
      client_id: "console",
      token_endpoint_auth_method: "none",
      // Such a client may use any port.
      application_type: "native",
      redirect_uris: ["", "/millrace"].map((prefix) => `http://127.0.0.1${prefix}/console/sign-in/oidc/callback`),
    },
  ],
  jwks: { keys: [generateKeyPairSync("rsa", { modulusLength: 2048 }).privateKey.export({ format: "jwk" })] },
  claims: { profile: ["name"], email: ["email", "email_verified", "hd"], groups: ["groups"] },
  findAccount: (_, sub) => ({ accountId: sub, claims: () => ({ sub, ...users[sub] }) }),
  extraTokenClaims: (_, { accountId }) => ({ roles: accountId === "member" ? ["millrace-operator"] : [] }),
  features: {
    // The built-in pages load fonts from the internet.
    devInteractions: { enabled: false },
    resourceIndicators: {
      enabled: audience !== undefined,
      defaultResource: () => resource,
      useGrantedResource: () => true,
      getResourceServerInfo: () => ({ scope: "api", audience, accessTokenFormat: "jwt" }),
    },
  },
  renderError: (context, error) => Object.assign(context, { body: error }),
});

async function interact(request, response) {
  const accountId = new URL(request.url, issuer).searchParams.get("user");
  if (!accountId) {
    const links = Object.keys(users).map((user) => `<a href="?user=${user}">${user}</a>`);
    response.setHeader("Content-Type", "text/html").end(`<link rel=icon href=data:,>${links.join(" ")}`);
    return;
  }
  if (!(accountId in users)) {
    const error = { error: "access_denied", error_description: `${accountId} may not use this application` };
    await provider.interactionFinished(request, response, error);
    return;
  }
  const grant = new provider.Grant({ accountId, clientId: "console" });
  grant.addOIDCScope((await provider.interactionDetails(request, response)).params.scope);
  grant.addResourceScope(resource, "api");
  const consent = { grantId: await grant.save() };
  await provider.interactionFinished(request, response, { login: { accountId }, consent });
}

const handle = provider.callback();
server.on("request", (request, response) =>
  (request.url.startsWith("/interaction/") ? interact : handle)(request, response),
);
console.log(issuer);
