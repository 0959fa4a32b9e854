/**
 * Passkeys: fetches the WebAuthn options, prompts the user, puts the credential in a hidden field and
 * submits the form. Without JavaScript, a code from an authenticator app is used instead.
 */
import { csrfTokenOf, fieldOf, query } from "../core/dom.js";

/** @param {string} text base64url */
const decodeBase64Url = (text) =>
  Uint8Array.from(atob(text.replace(/-/g, "+").replace(/_/g, "/")), (character) => character.charCodeAt(0));

/** @param {ArrayBuffer | null | undefined} buffer */
const encodeBase64Url = (buffer) =>
  buffer
    ? btoa(String.fromCharCode(...new Uint8Array(buffer)))
        .replace(/\+/g, "-")
        .replace(/\//g, "_")
        .replace(/=+$/, "")
    : undefined;

/** @param {{id: string}[] | undefined} credentials */
const decodeCredentials = (credentials) =>
  (credentials ?? []).map((credential) => ({ ...credential, id: decodeBase64Url(credential.id) }));

/** @param {any} options the server's JSON */
function decodeOptions(options) {
  return {
    ...options,
    challenge: decodeBase64Url(options.challenge),
    ...(options.user ? { user: { ...options.user, id: decodeBase64Url(options.user.id) } } : {}),
    ...(options.allowCredentials ? { allowCredentials: decodeCredentials(options.allowCredentials) } : {}),
    ...(options.excludeCredentials ? { excludeCredentials: decodeCredentials(options.excludeCredentials) } : {}),
  };
}

/** @param {any} credential */
function serializeCredential(credential) {
  const { response } = credential;
  return JSON.stringify({
    id: credential.id,
    rawId: encodeBase64Url(credential.rawId),
    type: credential.type,
    response: {
      clientDataJSON: encodeBase64Url(response.clientDataJSON),
      attestationObject: encodeBase64Url(response.attestationObject),
      authenticatorData: encodeBase64Url(response.authenticatorData),
      signature: encodeBase64Url(response.signature),
    },
  });
}

/**
 * @param {HTMLElement} group contains a button. data-options-url is the URL of the options, data-purpose and
 * data-bound-to say what they are for, data-field names the hidden field, and data-create means that a
 * passkey is to be created
 */
export function start(group) {
  const button = group.querySelector("button");
  const status = query(group, "[role=status]");
  const form = group.closest("form");
  if (!window.PublicKeyCredential || !form) {
    group.hidden = true;
    return;
  }
  const field = fieldOf(form, group.dataset.field ?? "assertion");
  const requestCredential = async () => {
    const body = new FormData();
    body.set("csrf_token", csrfTokenOf(form));
    body.set("purpose", group.dataset.purpose ?? "");
    body.set("bound_to", group.dataset.boundTo ?? "");
    const headers = { Accept: "application/json" };
    const optionsResponse = await fetch(group.dataset.optionsUrl, { method: "POST", body, headers });
    if (!optionsResponse.ok) throw new Error(String(optionsResponse.status));
    const publicKey = decodeOptions(await optionsResponse.json());
    return "create" in group.dataset
      ? navigator.credentials.create({ publicKey })
      : navigator.credentials.get({ publicKey });
  };
  button.addEventListener("click", async () => {
    status.textContent = "Svara på frågan som webbläsaren ställer.";
    button.disabled = true;
    try {
      field.value = serializeCredential(await requestCredential());
      form.requestSubmit();
    } catch {
      status.textContent = group.dataset.failureText ?? "";
      button.disabled = false;
    }
  });
}
