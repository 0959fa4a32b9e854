/**
 * On a shared tablet, going back must not show what the person before has answered.
 * @module next-person
 */
window.addEventListener("pageshow", (event) => {
  if (!event.persisted) return;
  document.querySelector("form")?.reset();
  window.location.reload();
});
document.documentElement.classList.add("js-ready");
