import assert from "node:assert/strict";
import { test } from "node:test";
import * as format from "../../../../listeners/http/src/main/resources/dev/funes/http/console/ui/format.js";

test("figures are rounded without a misleading zero or an overflowing unit", () => {
  const cases = [
    [format.count, null, "–"],
    [format.count, 1234567, "1,234,567"],
    [format.compact, 0, "0"],
    [format.compact, 0.01, "<0.1"],
    [format.compact, 9999, "9,999"],
    [format.compact, 999_999, "1M"],
    [format.rate, 2.54, "2.5/s"],
    [format.bytes, 1023, "1,023 B"],
    [format.bytes, 1536, "1.5 KiB"],
    [format.bytes, 2 ** 40, "1 TiB"],
    [format.duration, 0.42, "0.4 ms"],
    [format.duration, 999.7, "1 s"],
    [format.duration, 59_700, "1 min"],
    [format.duration, 90_000, "1 min 30 s"],
    [format.duration, 3_599_900, "1 h"],
    [format.duration, 90_000_000, "1 d 1 h"],
    [format.sentence, "the topic exists", "The topic exists."],
    [format.sentence, "retention.ms must be a number", "retention.ms must be a number."],
  ];
  for (const [formatter, value, expected] of cases) {
    assert.equal(formatter(value), expected, `${formatter.name}(${value})`);
  }
});
