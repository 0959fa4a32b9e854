/**
 * Shows how far long work has come: asks for the same page again and takes its part from it.
 * Without it, a link does the same.
 * @module follow
 */
const POLL_MS = 2000; // milliseconds

/**
 * @param {HTMLElement} container with data-follow, the address of the page it stands on, and inside it the
 *   live region that tells how far it has come
 */
export const start = (container) => {
  const status = container.querySelector("[aria-live]");
  const poll = async () => {
    try {
      const response = await fetch(container.dataset.follow ?? "", { credentials: "same-origin" });
      const page = new DOMParser().parseFromString(await response.text(), "text/html");
      const freshStatus = page.querySelector("[data-follow] [aria-live]");
      if (response.ok && freshStatus === null) {
        window.location.reload();
        return;
      }
      if (freshStatus !== null && status !== null && freshStatus.textContent !== status.textContent) {
        status.replaceChildren(...Array.from(freshStatus.children, (child) => document.importNode(child, true)));
      }
    } catch {
      // The network is away for a while; the next time may do better.
    }
    window.setTimeout(poll, POLL_MS);
  };
  window.setTimeout(poll, POLL_MS);
};
