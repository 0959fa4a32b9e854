/**
 * Adds the browser's date picker to a text field. A native date field submits nothing when half filled,
 * and does not accept a pasted date.
 */

/** @param {HTMLElement} group holds an input and a button */
export function start(group) {
  const input = group.querySelector("input");
  const button = group.querySelector("button");
  const calendar = document.createElement("input");
  if (!("showPicker" in calendar)) return button.remove();
  calendar.type = "date";
  calendar.className = "day-calendar";
  calendar.tabIndex = -1;
  calendar.setAttribute("aria-hidden", "true");
  group.append(calendar);
  button.addEventListener("click", () => {
    calendar.value = input.value; // no date is preselected if the text has another format
    calendar.showPicker();
  });
  calendar.addEventListener("change", () => {
    if (!calendar.value) return;
    input.value = calendar.value;
    input.dispatchEvent(new Event("input", { bubbles: true })); // triggers autosave
    input.dispatchEvent(new Event("change", { bubbles: true }));
    input.focus();
  });
}
