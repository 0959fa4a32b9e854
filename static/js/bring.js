/**
 * Flytta in: takes dropped files and folders, and sends files one at a time, telling how far it has
 * come. Without it the form sends all of them at once.
 * @module bring
 */
const LARGEST = 25 * 1024 * 1024 - 4096; // bytes of a request, less what the other fields take
const LEFT_OVER = /^(\.|~\$|thumbs\.db$|desktop\.ini$)/i;

/** @param {FileSystemEntry} entry @returns {Promise<File[]>} every file in it, however deep */
const filesIn = async (entry) => {
  if (entry.isFile) return [await new Promise((done, fail) => entry.file(done, fail))];
  const reader = entry.createReader();
  const found = [];
  for (;;) {
    const some = await new Promise((done, fail) => reader.readEntries(done, fail));
    if (some.length === 0) return found;
    for (const one of some) found.push(...(await filesIn(one)));
  }
};

/** @param {HTMLElement} part with data-bring, around the form */
export const start = (part) => {
  const form = part.querySelector("form");
  const told = part.querySelector("[data-told]");
  let address = form.action; // of the draft, once there is one
  let busy = false;
  let waiting = null; // dropped files, until their kind is chosen
  const sent = new Set();

  const tell = (text, done, total) => {
    const words = Object.assign(document.createElement("p"), { textContent: text });
    const bar = Object.assign(document.createElement("progress"), { max: total || 1, value: done || 0, ariaLabel: "Läser" });
    told.replaceChildren(words, ...(total ? [bar] : []));
  };

  const send = async (name, value) => {
    const body = new FormData();
    for (const field of ["csrf_token", "kind"]) body.set(field, form.elements[field].value);
    if (value.size > LARGEST) body.set("too_large", `${value.size} ${value.name}`); // named among what was not read
    else body.set(name, value);
    const answer = await fetch(address, { method: "POST", body, headers: { Accept: "application/json" } });
    if (!answer.ok) throw new Error(String(answer.status));
    const { more, done } = await answer.json();
    address = more;
    return done;
  };

  /** @param {File[]} given */
  const bring = async (given) => {
    const files = given.filter((file) => !LEFT_OVER.test(file.name)).sort((a, b) => a.name.localeCompare(b.name, "sv"));
    if (busy) return;
    if (files.length === 0) return tell("Det finns inga filer i mappen.");
    waiting = form.elements.kind.value ? null : files;
    if (waiting) {
      told.scrollIntoView({ block: "nearest" });
      return tell("Filerna är valda. Välj vad du vill importera, och sedan Förhandsgranska.");
    }
    const text = form.elements.text.value;
    const all = [...files.map((file) => ["files", file]), ...(text.trim() ? [["text", text]] : [])];
    busy = true;
    let done = address.replace(/\/fler$/, "");
    for (const [at, [name, value]] of all.entries()) {
      const called = value.name ?? "den inklistrade texten";
      const mark = `${called} ${value.size} ${value.lastModified}`;
      tell(`Läser ${called} (${at + 1} av ${all.length})`, at, all.length);
      try {
        if (!sent.has(mark)) done = await send(name, value);
        sent.add(mark);
      } catch {
        busy = false;
        return tell(`Det gick inte att skicka ${called}. Försök igen, eller ladda om sidan. Det som har lästs finns kvar.`);
      }
    }
    busy = false;
    window.location.assign(done);
  };

  form.addEventListener("submit", (event) => {
    const files = [...form.elements.files.files, ...form.elements.folder.files];
    if (waiting && files.length === 0) files.push(...waiting);
    else if (files.length < 2 && !files.some((file) => file.size > LARGEST)) return;
    event.preventDefault();
    bring(files);
  });

  // The whole page takes the drop: beside the frame the browser would open the file instead.
  const hasFiles = (event) => event.dataTransfer.types.includes("Files");
  document.addEventListener("dragover", (event) => {
    if (!hasFiles(event)) return;
    event.preventDefault();
    part.toggleAttribute("data-over", true);
  });
  document.addEventListener("dragleave", () => part.removeAttribute("data-over"));
  document.addEventListener("drop", async (event) => {
    if (!hasFiles(event)) return;
    event.preventDefault();
    part.removeAttribute("data-over");
    const items = [...event.dataTransfer.items].filter((item) => item.kind === "file");
    const found = items.map((item) => {
      const entry = item.webkitGetAsEntry();
      return entry ? filesIn(entry) : [item.getAsFile()];
    });
    bring((await Promise.all(found)).flat());
  });
};
