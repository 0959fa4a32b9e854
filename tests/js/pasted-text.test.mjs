import assert from "node:assert/strict";
import { test } from "node:test";
import { readPastedText, unwrapLines } from "../../static/js/editor/pasted-text.js";
import { formatWords } from "../../static/js/editor/plain-text.js";

const PARAGRAPHS = [
  "Styrelsen föreslås bevilja insatsen Vägen in ett bidrag om högst 1 250 000 kr för år 2027 och 1 300 000 kr för " +
    "år 2028, inom hälso- och sjukvården i Norsjö kommun och Region Västerbotten.",
  "Medlen betalas ut i efterskott mot rekvisition, med högst 312 500 kr för varje kvartal som insatsen pågår.",
];

function wrap(paragraph, width) {
  const lines = [];
  for (const word of paragraph.split(" ")) {
    if (lines.length && lines.at(-1).length + 1 + word.length <= width) lines.push(`${lines.pop()} ${word}`);
    else lines.push(word);
  }
  return lines;
}

test("paragraphs come back from lines of any width, with their amounts whole", () => {
  for (let width = 35; width <= 110; width += 1) {
    const [first, second] = PARAGRAPHS.map((paragraph) => wrap(paragraph, width));
    // A paragraph that fills its last line cannot be told from one that goes on.
    const separator = first.at(-1).length + " Medlen".length > 0.9 * width ? /[ \n]/ : /\n/;
    const text = unwrapLines(["Förslag", ...first, ...second].join("\r\n"));
    assert.match(text, new RegExp(`^Förslag\n${PARAGRAPHS.join(separator.source)}$`), `width ${width}`);
  }
});

test("a word that was divided is joined, and a real hyphen stays", () => {
  const lead = "Förbundet har under året fortsatt att arbeta med";
  for (const [end, start, joined] of [
    ["verksam-", "heten", "verksamheten"],
    ["ESF-", "projektet", "ESF-projektet"],
    ["Norsjö-", "Malå", "Norsjö-Malå"],
    ["e-", "posten", "e-posten"],
    ["2026–", "2028", "2026–2028"],
  ])
    assert.equal(unwrapLines(`${lead} ${end}\n${start}`), `${lead} ${joined}`);
});

test("lines that were written as lines stay", () => {
  for (const text of [
    "Samordningsförbundet Älvdalen Norra\nBox 12\n931 21 Älvby",
    "120\n450\n000",
    "Personalkostnader för två tjänster 480 000\nLokaler och utrustning under året 120 000",
    "Personalkostnader för två tjänster 480 000\n120 000 kr återstår av årets anslag",
    "att bevilja insatsen 480 000 kr för 2027\natt ge förbundschefen i uppdrag att följa den",
    "Ordföranden förklarade mötet öppnat.\nDagordningen godkändes utan ändring.",
    "Utfallet blev sämre än budgeten angav\n- 120 000 kr",
  ])
    assert.equal(unwrapLines(text), text);
});

test("labels make list items, and a list beside a table is no part of it", () => {
  const read = (text) => readPastedText(text, { mayBeWrapped: true }).blocks;
  const typesOf = (text) => read(text).map(({ type }) => type);
  assert.deepEqual(typesOf("•\tFöre\nGrupp\tK\tM\nNorsjö\t31\t44\n1.\tEtt\n2.\tTvå"), [
    "point",
    "table",
    "point",
    "point",
  ]);
  assert.deepEqual(typesOf("Post\tKr\nLön\t500\na)\tEtt\nb)\tTvå"), ["table", "point", "point"]);
  assert.deepEqual(typesOf("Nr\tMoment\n1.\tEtt\n2.\tTvå"), ["table"]);
  const literal = "- 120 000 kr\n1. januari\n2. februari\n17. Ensam";
  assert.deepEqual(typesOf(literal), Array(4).fill("paragraph"));
  assert.equal(formatWords(read(literal)), literal);
});
