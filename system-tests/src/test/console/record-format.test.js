import assert from "node:assert/strict";
import { test } from "node:test";
import * as bytes from "../../../../listeners/http/src/main/resources/dev/funes/http/console/records/format/bytes.js";
import { splitInvisible } from "../../../../listeners/http/src/main/resources/dev/funes/http/console/records/format/invisible.js";
import { formatJson } from "../../../../listeners/http/src/main/resources/dev/funes/http/console/records/format/json.js";
import { formatXml } from "../../../../listeners/http/src/main/resources/dev/funes/http/console/records/format/xml.js";

const textOf = (tokens) => tokens.map((token) => token.text).join("");

test("JSON keeps its numbers, escapes, key order and duplicate keys", () => {
  const tokens = formatJson(
    '{"b":12345678901234567890,"2":[1.10,1E+400,-0],"b":"\\u00e9\\"{,","e":{},"f":[ ],"n":null}',
  );
  assert.equal(
    textOf(tokens),
    `{
  "b": 12345678901234567890,
  "2": [
    1.10,
    1E+400,
    -0
  ],
  "b": "\\u00e9\\"{,",
  "e": {},
  "f": [],
  "n": null
}`,
  );
  const kinds = formatJson('{"a":["b",1,true]}').map((token) => token.kind);
  assert.deepEqual(
    kinds.filter((kind) => kind !== "plain"),
    ["name", "string", "number", "keyword"],
  );
});

test("JSON with a BOM and CRLF is formatted like clean JSON", () => {
  assert.deepEqual(formatJson('\uFEFF{\r\n"a": 1}\r\n'), formatJson('{"a":1}'));
});

test("text that is not JSON is not formatted as JSON", () => {
  for (const text of ["", "hello", "{a:1}", '{"a":1', "[INFO] started", '{"a":1}\n{"a":2}']) {
    assert.equal(formatJson(text), null, text);
  }
  assert.equal(formatJson("[INFO] started", true), null);
});

test("every prefix of a JSON text is formatted without losing a character", () => {
  const json = '{"a":[1,{"b":"x\\"y\\\\"}],"c":true}';
  for (let length = 2; length <= json.length; length++) {
    const prefix = json.slice(0, length);
    assert.equal(textOf(formatJson(prefix, true)).replace(/\s/g, ""), prefix);
  }
});

test("the output for deep nesting grows linearly", () => {
  assert.ok(textOf(formatJson("[".repeat(20_000), true)).length < 20_000 * 70);
  assert.ok(textOf(formatXml("<a>".repeat(20_000), true)).length < 20_000 * 70);
});

test("XML is indented, and text, mixed content and entities stay as they are", () => {
  const xml =
    '<?xml version="1.0"?><a x="1>2"> <!-- <c> --><b> t &amp; u </b><p>one <i><u>two</u></i></p><e/><f></f><g><![CDATA[<h>]]></g></a>\r\n';
  assert.equal(
    textOf(formatXml(xml)),
    `<?xml version="1.0"?>
<a x="1>2">
  <!-- <c> -->
  <b> t &amp; u </b>
  <p>one <i><u>two</u></i></p>
  <e/>
  <f></f>
  <g><![CDATA[<h>]]></g>
</a>`,
  );
});

test("text that is not XML is not formatted as XML, unless it was cut off", () => {
  for (const text of ["", "a <b/>", "<a>", "<a></b>", "</a>", "<a/> tail", "<3 you", "<a><b"]) {
    assert.equal(formatXml(text), null, text);
  }
  assert.equal(textOf(formatXml("<a><b>1</b><c", true)), "<a>\n  <b>1</b><c");
});

test("a hex dump shows positions, bytes and printable characters", () => {
  const dump = bytes.hexDump(Uint8Array.of(0, 0x41, 0x7f, 0xff, 0x3c), 4);
  assert.equal(textOf(dump), "000000  00 41 7f ff  .A..\n000004  3c           <");
});

test("all bytes survive hex and base64, and bad hex names its field", () => {
  const all = Uint8Array.from({ length: 20_000 }, (_, i) => i);
  assert.deepEqual(bytes.fromHex(bytes.toHex(all), "value"), all);
  assert.deepEqual(bytes.fromBase64(bytes.toBase64(all)), all);
  assert.deepEqual(bytes.fromHex("0xCAfe\r\n0x01", "value"), Uint8Array.of(0xca, 0xfe, 1));
  assert.throws(() => bytes.fromHex("abc", "key"), /key has an odd number/);
  assert.throws(() => bytes.fromHex("zz", "value"), /value contains "z"/);
});

test("control and bidirectional characters are named, and ordinary text is kept", () => {
  assert.deepEqual(splitInvisible("a\u202Eb\0\r\n"), ["a", "U+202E", "b", "U+0000", "", "CR", "\n"]);
  assert.deepEqual(splitInvisible("é\t👩‍💻 שלום"), ["é\t👩‍💻 שלום"]);
});
