/** Keeps the demonstration's signing code current, as an authenticator app would. */
const POLL_MS = 5000;

/** @param {HTMLElement} element shows the code; data-demonstration-code is the URL of the current one */
export function start(element) {
  const refresh = async () => {
    if (document.hidden) return;
    try {
      const response = await fetch(element.dataset.demonstrationCode ?? "", { redirect: "error" });
      const code = await response.text();
      if (response.ok && code !== element.textContent) element.textContent = code;
    } catch {
      // The server may be restarting. An expired code is refused, and the page then shows a new one.
    }
  };
  window.setInterval(refresh, POLL_MS);
  document.addEventListener("visibilitychange", refresh);
}
