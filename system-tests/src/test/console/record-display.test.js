import assert from "node:assert/strict";
import { test } from "node:test";
import {
  parseExact,
  stringifyExact,
} from "../../../../listeners/http/src/main/resources/dev/funes/http/console/app/exact-json.js";
import { AvroDates } from "../../../../listeners/http/src/main/resources/dev/funes/http/console/records/format/avro-dates.js";
import { csvLine } from "../../../../listeners/http/src/main/resources/dev/funes/http/console/records/format/csv.js";
import { fieldsOf } from "../../../../listeners/http/src/main/resources/dev/funes/http/console/records/format/fields.js";
import { pageTest } from "./harness/index.js";
import { dialogCloses, dialogShows, exported, press, submit } from "./harness/steps.js";

const LONG = "9223372036854775807";
const DATE = { type: "int", logicalType: "date" };
const long = (logicalType) => ({ type: "long", logicalType });
const record = (name, fields) => ({
  type: "record",
  name,
  fields: Object.entries(fields).map(([name, type]) => ({ name, type })),
});

test("exact JSON keeps large integers, and strings that look like them", () => {
  const text = `{"a":[-${LONG},1.5,7],"b":"\\":${LONG}"}`;
  assert.equal(stringifyExact(parseExact(text)), text);
});

test("fields keep their digits, and a truncated one is left out", () => {
  const text = `{"a":{"id":${LONG}},"b":[{},{"c":"x\\",y"}],"n":12`;
  assert.deepEqual(fieldsOf(text, true, ["json.a.id", "b[1].c", "b[0]", "id", "n"]), [LONG, 'x",y', "{}", null, null]);
});

test("CSV has no formulas", () => {
  assert.equal(
    csvLine(["=1", " @a", "-1+2", "\tx", -1.5, null, 'a"\n', LONG]),
    `"'=1","' @a","'-1+2","'\tx","-1.5",,"a""\n","'${LONG}"\r\n`,
  );
});

test("Avro dates are exact, and an ambiguous or impossible one stays a number", () => {
  for (const [schema, json, expected = json] of [
    [["null", DATE], "-1", '"1969-12-31"'],
    [long("timestamp-nanos"), LONG, '"2262-04-11T23:47:16.854775807Z"'],
    [long("local-timestamp-micros"), "-1", '"1969-12-31T23:59:59.999999"'],
    [{ type: "array", items: long("time-micros") }, "[1,-1]", '["00:00:00.000001",-1]'],
    [
      record("a.N", { d: DATE, m: { type: "map", values: "N" } }),
      '{"m":{"k":{"d":0}}}',
      '{"m":{"k":{"d":"1970-01-01"}}}',
    ],
    [long("timestamp-millis"), LONG],
    [[DATE, "long"], "1"],
  ]) {
    assert.equal(new AvroDates([schema]).apply(json, false), expected);
  }
});

pageTest("records show chosen fields and integer keys, and a search is exported", async ({ page, cluster, open }) => {
  await cluster.api("POST", "/topics", { name: "ui-export", partitionCount: 1 });
  const value = `{"pad":"${"x".repeat(2000)}","id":${LONG},"note":"=<img src=x>"}`;
  const records = [{ key_base64: "//////////4=", value }, ...Array(2100).fill({ value: "other" })];
  await cluster.api(
    "POST",
    "/topics/ui-export/records",
    { records },
    { "content-type": "application/vnd.funes.records+json" },
  );
  await open("/topics/ui-export/records?search=note");
  await press(page, "Display");
  await page.getByLabel("Keys").selectOption("signed");
  await submit(page, "Apply", { "JSON fields": "id, note, none" });
  await page.getByRole("row", { name: `-2 ${LONG} =<img src=x> missing` }).waitFor();

  await press(page, "Export");
  assert.equal(JSON.parse(await exported(page)).value, value);
  await dialogCloses(page);
  await press(page, "Export");
  await page.getByLabel("Format").selectOption("csv");
  assert.match(await exported(page), new RegExp(`Z","0","0","-2","'${LONG}","'=<img src=x>",,`));
  await dialogCloses(page);

  await open("/topics/ui-export/records?from=start");
  await page.getByText("oldest first").waitFor();
  await press(page, "Export");
  const lines = (await exported(page, { "Records at most": "2050" })).trim().split("\n");
  assert.deepEqual(
    lines.map((line) => JSON.parse(line).offset),
    [...Array(2050).keys()],
  );
  await dialogShows(page, "limit of 2,050 records");
  await cluster.api("DELETE", "/topics/ui-export");
});
