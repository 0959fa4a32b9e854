/**
 * On a shared tablet, the Back button must not show the previous person's answers.
 */
window.addEventListener("pageshow", (event) => {
  if (!event.persisted) return;
  document.querySelector("form")?.reset();
  window.location.reload();
});
document.documentElement.classList.add("js-ready");
