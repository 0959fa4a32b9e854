/**
 * Keeps a row unticked when its page is loaded again, as it is after an answer to a note.
 * The page would otherwise tick it anew, and the next press would send what was meant to wait.
 * It also keeps the button's count of ticked rows up to date.
 */
import { queryAll } from "../core/dom.js";

/** @param {HTMLElement} list rows whose checkboxes have lasting ids */
export function start(list) {
  const form = list.closest("form");
  const action = form.getAttribute("action");
  for (const box of queryAll(list, "[name=row]", HTMLInputElement)) {
    const key = `unticked:${document.body.dataset.person ?? ""}:${action}:${box.id}`;
    if (sessionStorage.getItem(key)) box.checked = false;
    box.addEventListener("change", () => {
      if (box.checked) sessionStorage.removeItem(key);
      else sessionStorage.setItem(key, "1");
    });
  }
  const showCount = () => {
    form.querySelector("[data-ticked-count]").textContent = String(list.querySelectorAll(":checked").length);
  };
  list.addEventListener("change", showCount);
  showCount();
}
