import assert from "node:assert/strict";
import { test } from "node:test";
import { formatKronor, parseOre } from "../../static/js/forms/budget-balance.js";

test("Swedish amounts are read as öre", () => {
  const amounts = {
    "600 000": 60_000_000,
    "1\u00a0250,5 kr": 125_050,
    "20.000:-": 2_000_000,
    "40 tkr": 4_000_000,
    "1,25 Mkr": 125_000_000,
    "– kr": 0,
    "": 0,
  };
  for (const [text, ore] of Object.entries(amounts)) assert.equal(parseOre(text), ore, text);
});

test("what is not clearly an amount is not read", () => {
  for (const text of ["ca 500", "12.50", "1,234", "-500", "10 00"]) assert.equal(parseOre(text), null, text);
});

test("öre are shown only when there are any, and the text can be read again", () => {
  assert.equal(formatKronor(123_456_700), "1\u00a0234\u00a0567\u00a0kr");
  assert.equal(formatKronor(5), "0,05\u00a0kr");
  for (const ore of [0, 1, 99, 100, 99_999, 100_000, 123_456_789]) assert.equal(parseOre(formatKronor(ore)), ore);
});
