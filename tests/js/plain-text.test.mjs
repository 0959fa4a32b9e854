import assert from "node:assert/strict";
import { test } from "node:test";
import {
  describeLook,
  formatLabel,
  formatWords,
  makeParagraph,
  parseWords,
} from "../../static/js/editor/plain-text.js";

const HEADING = { type: "heading", content: [{ type: "text", text: "Bakgrund" }] };

test("lines with tabs become a table, which gives the same text back", () => {
  const text = "Före\nPost\tBelopp\nLön\t500\nEfter";
  const blocks = parseWords(text);
  assert.deepEqual(
    blocks.map(({ type }) => type),
    ["paragraph", "table", "paragraph"],
  );
  assert.equal(blocks[1].attrs.head, true);
  assert.equal(formatWords(blocks), text);
});

test("a tab after a list's label makes no table", () => {
  assert.deepEqual(parseWords("1.\tEtt\n2.\tTvå"), ["1.\tEtt", "2.\tTvå"].map(makeParagraph));
});

test("control characters are removed, and every kind of line break ends a paragraph", () => {
  assert.equal(formatWords(parseWords("a\0\x08\x1f\x7fb\r\nc\vd\u2028e")), "ab\nc\nd\ne");
});

test("a block keeps its formatting while its line is unchanged", () => {
  assert.deepEqual(parseWords("Bakgrund\nNy text", [HEADING, makeParagraph("Text")]), [
    HEADING,
    makeParagraph("Ny text"),
  ]);
});

test("letters go on after z", () => {
  assert.deepEqual(
    [1, 26, 27].map((number) => formatLabel({ list: "letter", number })),
    ["a) ", "z) ", "aa) "],
  );
});

test("only formatting distinguishes two trees", () => {
  const describe = (...content) => describeLook(JSON.stringify({ type: "doc", content }));
  assert.equal(describe(makeParagraph("Text")), describeLook(""));
  assert.notEqual(describe(HEADING), "");
});
