/**
 * On a wide screen, moves a document's notes to the top of its margin, above the final button. The number in the
 * text leads to its note, and the note's title leads back. On a narrow screen each note follows its passage.
 */

const WIDE = window.matchMedia("screen and (min-width: 62em)");

/** @param {HTMLElement} paper */
export function start(paper) {
  const margin = paper.querySelector(".paper-margin");
  const sheet = paper.querySelector(".paper-sheet");
  const summary = paper.querySelector(".paper-summary");
  const notes = [...sheet.querySelectorAll(".paper-note")]
    .sort((first, second) => first.id.localeCompare(second.id, "sv", { numeric: true })) // remarks are numbered last
    .map((note) => prepare(note, sheet, summary));
  const arrange = () => {
    paper.classList.toggle("paper-gathered", WIDE.matches);
    for (const note of notes) note.place(WIDE.matches);
    // The keyboard meets things in the order in which they are shown.
    if (WIDE.matches) margin.after(sheet);
    else if (paper.matches(".paper-asks")) margin.before(sheet);
  };
  arrange();
  WIDE.addEventListener("change", arrange);
  margin.querySelector(".paper-onward > a")?.addEventListener("click", showFinalForm);

  // Moving a note takes its focus. An answer may also have settled the note that was to be next.
  if (!window.location.hash.startsWith(`#${summary.id}-`) || document.querySelector("[data-error-summary]")) return;
  (notes.find(({ id }) => `#${id}` === window.location.hash) ?? notes[0]).show();
}

/** @param {Event} event */
function showFinalForm(event) {
  event.preventDefault();
  const place = document.getElementById(/** @type {HTMLAnchorElement} */ (event.currentTarget).hash.slice(1));
  focus(place, "start");
}

/** @param {Element} element @param {Element} sheet @param {Element} summary */
function prepare(element, sheet, summary) {
  const note = /** @type {HTMLElement} */ (element);
  const home = document.createComment("");
  note.before(home);
  const title = note.querySelector("strong");
  const position = note.querySelector(".note-number").getAttribute("data-number");
  const number = sheet.querySelector(`.note-number[data-number="${position}"]:not(.paper-note *)`);
  for (const mark of sheet.querySelectorAll(`mark[data-marks~="${CSS.escape(note.dataset.note)}"]`)) {
    mark.setAttribute("aria-describedby", `${mark.getAttribute("aria-describedby") ?? ""} ${title.id}`.trim());
  }
  const links = number && buildLinks(note, number);
  return {
    id: note.id,
    /** @param {boolean} inMargin */
    place(inMargin) {
      if (inMargin) summary.append(note);
      else home.after(note);
      if (!links || inMargin === links.toPassage.contains(title)) return; // a change can be reported twice
      if (inMargin) {
        number.replaceWith(links.toNote);
        title.replaceWith(links.toPassage);
        links.toPassage.append(title);
      } else {
        links.toNote.replaceWith(number);
        links.toPassage.replaceWith(title);
      }
    },
    show() {
      if (WIDE.matches) links?.toNote.scrollIntoView({ block: "center" });
      focus(note, WIDE.matches ? "nearest" : "center");
    },
  };
}

/** @param {HTMLElement} note @param {Element} number the one in the text */
function buildLinks(note, number) {
  const toNote = Object.assign(document.createElement("a"), {
    id: `${note.id}-text`,
    className: number.className,
    href: `#${note.id}`,
  });
  toNote.dataset.number = number.getAttribute("data-number");
  toNote.dataset.kind = note.dataset.kind;
  toNote.setAttribute("aria-label", `Nummer ${toNote.dataset.number} i marginalen`);
  const toPassage = Object.assign(document.createElement("a"), { href: `#${toNote.id}`, title: "Visa i texten" });
  toNote.addEventListener("click", (event) => {
    event.preventDefault();
    focus(note, "nearest");
  });
  toPassage.addEventListener("click", (event) => {
    event.preventDefault();
    focus(toNote, "center");
  });
  return { toNote, toPassage };
}

/** @param {HTMLElement} element @param {ScrollLogicalPosition} block */
function focus(element, block) {
  element.focus({ preventScroll: true });
  element.scrollIntoView({ block });
}
