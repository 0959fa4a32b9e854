// Three OpenID providers on one port of 127.0.0.1: an e-ID broker with the Swedish Signature
// Extension, one without it, and one whose tokens have Entra's shape. The argument is JSON with
// the client's public key, its secret and the tenant's id. It ends when its input is closed.
import { createPrivateKey, createPublicKey, generateKeyPairSync } from "node:crypto";
import http from "node:http";
import { text } from "node:stream/consumers";
import { decodeJwt, SignJWT, UnsecuredJWT } from "jose";
import Provider, { interactionPolicy } from "oidc-provider";

const { clientKey, secret, tenant } = JSON.parse(process.argv.at(-1));
const SE = "https://id.oidc.se/";
const LOA3 = "http://id.elegnamnden.se/loa/1.0/loa3";

// Read back from PEM: Node 20 deadlocks if it collects garbage while it exports a generated key.
function createKeyPair() {
  const privateKeyEncoding = { type: "pkcs8", format: "pem" };
  const pem = generateKeyPairSync("rsa", { modulusLength: 2048, privateKeyEncoding }).privateKey;
  return { privateKey: createPrivateKey(pem), publicKey: createPublicKey(pem) };
}

const keys = { first: createKeyPair(), next: createKeyPair() };
const jwk = (kid, part) => ({ ...keys[kid][part].export({ format: "jwk" }), kid });

// What the test has set: the time, who is at the keyboard, and what is wrong with the token.
let scene = {};
let requests = [];
let signRequest = null;
const realNow = Date.now;
Date.now = () => scene.now ?? realNow();

function buildProvider(origin, path, id, isEid, scopes) {
  const hasKey = path === "/eid";
  const policy = interactionPolicy.base();
  if (!isEid) policy.add(new interactionPolicy.Prompt({ name: "select_account", requestable: true }), 0);
  const provider = new Provider(origin + path, {
    clients: [
      {
        client_id: "klubba",
        application_type: "native", // may return to any port of this machine
        redirect_uris: ["127.0.0.1", "localhost"].map((host) => `http://${host}/logga-in/extern/${id}/svar`),
        ...(hasKey
          ? {
              token_endpoint_auth_method: "private_key_jwt",
              jwks: { keys: [clientKey] },
              require_signed_request_object: true,
            }
          : { token_endpoint_auth_method: "client_secret_post", client_secret: secret }),
      },
    ],
    jwks: { keys: [jwk("first", "privateKey")] },
    cookies: { keys: [secret] },
    acrValues: [LOA3],
    conformIdTokenClaims: false,
    claims: {
      openid: ["sub"],
      profile: ["name", "given_name", "family_name", "oid", "email"],
      auth_time: null,
      ...scopes,
    },
    pkce: { required: () => true },
    interactions: { policy, url: (_, { uid }) => `${path}/interaction/${uid}` },
    features: {
      devInteractions: { enabled: false },
      claimsParameter: { enabled: true },
      requestObjects: {
        enabled: isEid,
        assertJwtClaimsAndHeader: (_, claims) => {
          signRequest = claims[`${SE}param/signRequest`] ?? null;
        },
      },
    },
    findAccount: (_, sub) => ({
      accountId: sub,
      claims: () => ({ sub, ...scene.claims, [`${SE}claim/userSignature`]: signRequest?.tbs_data }),
    }),
  });
  provider.use(async (ctx, next) => {
    if (ctx.path.startsWith("/interaction/")) return interact(provider, ctx);
    await next();
    if (ctx.path === "/jwks" && scene.rotated) ctx.body = { keys: [jwk("next", "publicKey")] };
    if (scene.answers?.[ctx.path]) ctx.body = { ...ctx.body, ...scene.answers[ctx.path] };
    if (ctx.body?.id_token && scene.token) ctx.body.id_token = await rewriteToken(ctx.body.id_token);
    // The browser's clock is not the test's.
    const cookies = ctx.response.get("set-cookie");
    if (cookies)
      ctx.set(
        "set-cookie",
        [cookies].flat().map((cookie) => cookie.replace(/; expires=(?!Thu, 01 Jan 1970)[^;]+/i, "")),
      );
  });
  return [path, provider.callback()];
}

async function interact(provider, ctx) {
  const { params } = await provider.interactionDetails(ctx.req, ctx.res);
  if (ctx.method === "GET") {
    const message = Buffer.from(signRequest?.sign_message["message#sv"] ?? "", "base64");
    ctx.type = "html";
    ctx.body = `<h1>Legitimering</h1><p>${message}</p><form method="post"><button>Legitimera</button></form>`;
    return;
  }
  const grant = new provider.Grant({ accountId: scene.sub, clientId: params.client_id });
  grant.addOIDCScope(params.scope);
  grant.addOIDCClaims(["name", "given_name", "family_name"]);
  const result = scene.error
    ? { error: scene.error }
    : {
        select_account: {},
        login: { accountId: scene.sub, acr: scene.acr ?? LOA3 },
        consent: { grantId: await grant.save() },
      };
  ctx.status = 303;
  ctx.redirect(await provider.interactionResult(ctx.req, ctx.res, result));
}

// A correct provider never issues a faulty token, so the real one is modified and signed again.
function rewriteToken(token) {
  const { alg = "RS256", key = "first", kid = key, ...changes } = scene.token;
  const claims = Object.fromEntries(
    Object.entries({ ...decodeJwt(token), ...changes }).filter(([, value]) => value !== null),
  );
  if (alg === "none") return new UnsecuredJWT(claims).encode();
  return new SignJWT(claims)
    .setProtectedHeader({ alg, kid })
    .sign(alg === "HS256" ? Buffer.from(secret) : keys[key].privateKey);
}

let providers = [];
const server = http.createServer(async (req, res) => {
  if (req.url === "/scene") {
    if (req.method === "POST") [scene, requests, signRequest] = [JSON.parse(await text(req)), [], null];
    return res.end(JSON.stringify({ requests, signRequest }));
  }
  const [path, handle] = providers.find(([prefix]) => req.url.startsWith(`${prefix}/`)) ?? [];
  requests.push(req.url.split("?")[0]);
  if (!handle || scene.down === path) return res.writeHead(handle ? 503 : 404).end();
  if (scene.slow === path) {
    // never silent for long, and never done
    const drip = setInterval(() => res.write(" "), 50);
    return setTimeout(() => {
      clearInterval(drip);
      res.end();
    }, 3000);
  }
  [req.originalUrl, req.url] = [req.url, req.url.slice(path.length)];
  return handle(req, res);
});
server.listen(0, "127.0.0.1", () => {
  const origin = `http://127.0.0.1:${server.address().port}`;
  providers = [
    buildProvider(origin, "/eid", "eid", true, { [`${SE}scope/sign`]: [`${SE}claim/userSignature`] }),
    buildProvider(origin, "/plain", "plain", true, {}),
    buildProvider(origin, `/${tenant}/v2.0`, "kommun", false, {}),
  ];
  console.log(origin);
});
process.stdin.on("end", () => process.exit()).resume();
