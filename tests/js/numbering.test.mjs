import assert from "node:assert/strict";
import { test } from "node:test";
import { countItems } from "../../static/js/editor/numbering.js";

const count = (items) => countItems(items, 2);
const numbersOf = (items) => count(items).map(({ number }) => number);
const stored = (...numbers) => numbers.map((number) => ({ level: 0, list: "number", number }));

test("stored numbers that follow each other are one list, and the others start their own", () => {
  const items = count(stored(1, 2, 3, 1, 2, 7, 8));
  assert.deepEqual(numbersOf(items.toSpliced(1, 0, items[0])), [1, 2, 3, 4, 1, 2, 7, 8]);
  assert.deepEqual(numbersOf(items.toSpliced(3, 1)), [1, 2, 3, 1, 7, 8]);
});

test("an empty item is not counted", () => {
  const [one, two, three] = count(stored(1, 2, 3));
  assert.deepEqual(numbersOf([one, { ...two, isEmpty: true }, three]), [1, 2, 2]);
  assert.deepEqual(numbersOf([{ ...one, isEmpty: true }, two, three]), [1, 1, 2]);
});

test("an inner list starts again under each item", () => {
  const outer = { level: 0, list: "number", series: "outer", first: 1 };
  const inner = { level: 1, list: "letter", series: "inner", first: 1 };
  assert.deepEqual(numbersOf([outer, inner, inner, outer, inner]), [1, 1, 2, 2, 1]);
});

test("any stored numbers are kept, however often they are counted", () => {
  let seed = 1;
  const pick = (choices) => {
    seed = (seed * 48271) % 2147483647;
    return choices[seed % choices.length];
  };
  for (let round = 0; round < 2000; round += 1) {
    const items = Array.from({ length: 12 }, () => ({
      level: pick([0, 0, 1, 2]),
      list: pick(["number", "letter"]),
      number: pick([1, 2, 3, 4]),
    }));
    const numbers = items.map(({ number }) => number);
    assert.deepEqual(numbersOf(items), numbers);
    assert.deepEqual(numbersOf(count(items)), numbers);
  }
});
