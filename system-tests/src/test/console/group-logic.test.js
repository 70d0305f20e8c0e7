import assert from "node:assert/strict";
import { test } from "node:test";
import * as model from "../../../../listeners/http/src/main/resources/dev/funes/http/console/groups/history/model.js";
import { resetRequest } from "../../../../listeners/http/src/main/resources/dev/funes/http/console/groups/reset/request.js";

const entry = (id, fields) => ({
  id,
  timeMillis: id * 10,
  cause: "commit",
  forwardRecords: 5,
  backwardRecords: 0,
  undoneId: null,
  undoneById: null,
  ...fields,
});
const newestFirst = (count, fields) => Array.from({ length: count }, (_, i) => entry(count - i, fields));

/** Pages through entries as the history route does. */
const source =
  (entries, requests = []) =>
  async (query) => {
    requests.push(query);
    const older = entries.filter(({ id }) => query.before === null || id < query.before);
    const page = older.slice(0, query.limit);
    return { entries: page, nextBefore: older.length > page.length ? page.at(-1).id : null, undoableId: null };
  };

test("positions count back from the present, and are unknown before a gap", () => {
  const entries = [
    entry(9, { cause: "undo", forwardRecords: 30, undoneId: 8 }),
    entry(8, { cause: "reset", forwardRecords: 0, backwardRecords: 30 }),
    entry(7),
    entry(6),
    entry(2, { cause: "reset" }),
  ];
  const points = model.toPoints(entries, [{ name: "b", timeMillis: 65 }]);
  assert.deepEqual(
    points.map(({ key, position }) => `${key}=${position}`),
    ["2=null", "6=-5", "bookmark:b=-5", "7=0", "8=-30", "9=0"],
  );
  assert.equal(points[4].entry.undoneById, 9);
});

test("a refresh of the history loads only the new entries", async () => {
  const known = (await model.loadEntries(source(newestFirst(2500)), [])).entries;
  assert.deepEqual(known, newestFirst(2500));
  const requests = [];
  assert.deepEqual((await model.loadEntries(source(newestFirst(2503), requests), known)).entries, newestFirst(2503));
  assert.equal(requests.length, 1);
  assert.deepEqual((await model.loadEntries(source(newestFirst(2600)), known)).entries, newestFirst(2600));
});

test("the history of a group that was created again replaces the old one", async () => {
  const recreated = newestFirst(50, { timeMillis: 9999 });
  assert.deepEqual((await model.loadEntries(source(recreated), newestFirst(40))).entries, recreated);
});

test("axis ticks are round", () => {
  assert.deepEqual(model.valueTicks(-730, 90), [-500, 0]);
  assert.deepEqual(model.valueTicks(-1, 0), [-1, 0]);
  assert.deepEqual(model.timeTicks(61_000, 200_000, 4).times, [120_000, 180_000]);
});

test("the fields of the reset dialog become a request, or an error that says what to enter", () => {
  const request = (fields) => resetRequest((name) => fields[name] ?? "");
  assert.deepEqual(request({ to: "shift", value: "-5", topic: "t", partitions: "0, 2-3,2" }), {
    to: "shift",
    shiftBy: -5,
    topics: [{ topic: "t", partitions: [0, 2, 3] }],
  });
  assert.deepEqual(request({ to: "history", value: "#17" }), { to: "history", historyId: 17 });
  for (const value of ["", "-1", "1.5", "1e3", "9007199254740993"]) {
    assert.throws(() => request({ to: "offset", value }), /enter an offset/);
  }
  for (const partitions of [",", "a", "3-1", "0-999999999"]) {
    assert.throws(() => request({ to: "end", topic: "t", partitions }), /partitions/);
  }
});
