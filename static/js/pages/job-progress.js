/**
 * Shows the progress of a long job by polling the page and copying its status. Without JavaScript, a link
 * reloads the page.
 */
const POLL_MS = 400; // between polls; most PDFs take a second or two

/**
 * @param {HTMLElement} container with data-job-progress, the URL of its page; it contains the
 *   live region that reports the progress
 */
export const start = (container) => {
  const status = container.querySelector("[aria-live]");
  const poll = async () => {
    try {
      const response = await fetch(container.dataset.jobProgress ?? "", { credentials: "same-origin" });
      const page = new DOMParser().parseFromString(await response.text(), "text/html");
      const freshStatus = page.querySelector("[data-job-progress] [aria-live]");
      if (response.ok && freshStatus === null) {
        window.location.reload();
        return;
      }
      if (freshStatus !== null && status !== null && freshStatus.textContent !== status.textContent) {
        status.replaceChildren(...Array.from(freshStatus.children, (child) => document.importNode(child, true)));
      }
    } catch {
      // A network error may be temporary, so keep polling.
    }
    window.setTimeout(poll, POLL_MS);
  };
  window.setTimeout(poll, POLL_MS);
};
