/**
 * Adds the browser's date picker to a text field. A native date field submits nothing when half filled,
 * and does not accept a pasted date.
 *
 * iOS has `showPicker`, but it opens nothing for a date. So on a touch screen the tap lands on a transparent date field
 * that covers the button (forms.css).
 */

/** @param {HTMLElement} group holds an input and a button */
export function start(group) {
  const input = group.querySelector("input");
  const button = group.querySelector("button");
  const frame = Object.assign(document.createElement("span"), { className: "day-button" });
  const calendar = Object.assign(document.createElement("input"), {
    type: "date",
    className: "day-calendar",
    tabIndex: -1,
    ariaHidden: "true",
  });
  button.replaceWith(frame);
  frame.append(button, calendar);
  const preselect = () => {
    calendar.value = input.value; // no date is preselected if the text has another format
  };
  calendar.addEventListener("pointerdown", preselect);
  button.addEventListener("click", preselect);
  frame.addEventListener("click", () => calendar.showPicker());
  // Not the form's business: it has no name, and a half-chosen date is no change.
  calendar.addEventListener("input", (event) => event.stopPropagation());
  calendar.addEventListener("change", () => {
    if (!calendar.value) return;
    input.value = calendar.value;
    input.dispatchEvent(new Event("input", { bubbles: true })); // triggers autosave
    input.dispatchEvent(new Event("change", { bubbles: true }));
    // iOS reports each turn of the month as a change, and closes its picker when the field loses focus.
    if (document.activeElement !== calendar) input.focus();
  });
}
