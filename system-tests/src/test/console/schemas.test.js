import assert from "node:assert/strict";
import { test } from "node:test";
import { diff } from "../../../../listeners/http/src/main/resources/dev/funes/http/console/schemas/diff.js";
import { eventually, pageTest } from "./harness/index.js";
import { press, submit } from "./harness/steps.js";

const MARKUP = "<img src=x onerror=alert(1)>/?#%";
const SUBJECT = `ui-${MARKUP}`;

const register = (cluster, fields, subject = SUBJECT) =>
  registerSchema(cluster, subject, { type: "record", name: "Note", fields });

async function registerSchema(cluster, subject, schema) {
  const body = JSON.stringify({ schema: JSON.stringify(schema) });
  return eventually(async () => {
    const url = `${cluster.url()}/subjects/${encodeURIComponent(subject)}/versions`;
    const response = await fetch(url, { method: "POST", body });
    assert.equal(response.status, 200);
    return (await response.json()).id;
  });
}

/** Puts the magic byte and the four bytes of the schema id before the payload. */
function framed(id, ...payload) {
  const bytes = Buffer.of(0, 0, 0, 0, 0, ...payload);
  bytes.writeInt32BE(id, 1);
  return bytes;
}

/** The API sends bytes that are not UTF-8 as base64. */
function bytesOf(record, field) {
  const encoded = record[`${field}_base64`];
  return encoded === undefined ? record[field] && Buffer.from(record[field]) : Buffer.from(encoded, "base64");
}

test("a difference has the fewest changes, and always contains both texts", () => {
  const signs = { same: "", added: "+", removed: "-" };
  const compare = (before, after) => diff(before, after).map(({ kind, text }) => signs[kind] + text);
  assert.deepEqual(compare([..."abcde"], [..."axcdye"]), ["a", "-b", "+x", "c", "d", "+y", "e"]);
  assert.deepEqual(compare(["a"], ["a,", "b"]), ["a,", "+b"]);
  assert.deepEqual(compare([..."aab"], [..."ab"]), ["a", "-a", "b"]);

  const before = Array.from({ length: 5000 }, (_, i) => String(i));
  const lines = diff(before, before.toReversed());
  const without = (other) => lines.filter(({ kind }) => kind !== other).map(({ text }) => text);
  assert.deepEqual([without("added"), without("removed")], [before, before.toReversed()]);
});

pageTest("a subject shows its versions, and its topic decodes and encodes records", async ({ page, cluster, open }) => {
  const text = { name: "text", type: "string" };
  const id = await register(cluster, [text]);
  await register(cluster, [text, { name: "author", type: "string", default: MARKUP }]);
  await cluster.api("POST", "/topics", { name: "ui-notes" });
  const value = framed(id, MARKUP.length * 2, ...Buffer.from(MARKUP));
  await cluster.api("POST", "/topics/ui-notes/records", value);
  const schema = page.getByRole("region", { name: "Schema", exact: true });

  await open("/topics/ui-notes/schema");
  await page.getByRole("button", { name: "Set schema" }).click();
  await page.getByRole("dialog").getByLabel("Subject", { exact: true }).fill(SUBJECT);
  await page.getByRole("button", { name: "Save" }).click();
  await schema.getByText(MARKUP).waitFor();

  await page.getByRole("link", { name: "Schemas" }).click();
  await page.getByRole("table", { name: "Subjects" }).getByRole("link", { name: SUBJECT }).click();
  await page.getByRole("heading", { name: SUBJECT }).waitFor();
  await page.getByLabel("Compare with").selectOption("1");
  await schema.getByText("5 lines added, 0 removed").waitFor();
  await schema.locator("ins", { hasText: MARKUP }).waitFor();
  await page.getByLabel("Version", { exact: true }).selectOption("1");
  await schema.getByText(`Avro, id ${id}`).waitFor();
  assert.doesNotMatch(await schema.locator("pre").textContent(), /author/);

  await page.getByRole("link", { name: "ui-notes" }).click();
  await page.getByRole("link", { name: "Records", exact: true }).click();
  await page.getByText(`{"text":"${MARKUP}"}`).click();
  await page.getByText(`with schema id ${id}`).waitFor();
  assert.equal(await page.locator("main img").count(), 0);

  const dialog = page.getByRole("dialog");
  const produce = (scope) => scope.getByRole("button", { name: "Produce", exact: true }).click();
  const editor = dialog.getByLabel("Value", { exact: true });
  await page.getByRole("button", { name: "Produce again" }).click();
  assert.equal(await editor.inputValue(), `{"text":"${MARKUP}"}`);
  await produce(dialog);
  await dialog.waitFor({ state: "detached" });
  const { records } = await cluster.api("GET", "/topics/ui-notes/records");
  assert.deepEqual(bytesOf(records[1], "value"), value, "an unedited copy keeps the first version");

  await produce(page);
  await editor.fill('{"text": 5}');
  await produce(dialog);
  await dialog
    .getByRole("alert")
    .getByText(/The value does not match subject .*text/)
    .waitFor();
  await editor.fill('{"text": "typed", "author": "me"}');
  await produce(dialog);
  await page.getByText('{"text":"typed","author":"me"}').waitFor();
  await produce(page);
  await dialog.getByRole("button", { name: "File", exact: true }).click();
  const buffer = Buffer.from('\uFEFF{\r\n  "text": "saved", "author": ""\r\n}\r\n');
  await dialog
    .getByLabel("File", { exact: true })
    .setInputFiles({ name: "note.json", mimeType: "application/json", buffer });
  await produce(dialog);
  await page.getByText('{"text":"saved","author":""}').waitFor();
  await page.getByRole("button", { name: "Decode", exact: true }).click();
  await page.getByText("U+0000").first().waitFor();
});

pageTest(
  "the subjects that are named after a topic decode, find and encode its records",
  async ({ page, cluster, open }) => {
    const keyId = await registerSchema(cluster, "ui-sales-key", "long");
    const status = { type: "enum", name: "Status", symbols: ["PAID", "REFUNDED"] };
    const valueId = await register(cluster, [{ name: "status", type: status }], "ui-sales-value");
    await cluster.api("POST", "/topics", { name: "ui-sales" });
    const dialog = page.getByRole("dialog");
    const press = (scope, name) => scope.getByRole("button", { name, exact: true }).click();
    const key = dialog.getByLabel("Key", { exact: true });
    const submit = () => press(dialog, "Produce").then(() => dialog.waitFor({ state: "detached" }));
    const shownKeys = (expected) =>
      eventually(async () => assert.deepEqual(await page.locator("td.record-key").allInnerTexts(), expected));

    await open("/topics/ui-sales/records");
    await press(page, "Produce");
    await key.fill("seven");
    await dialog.getByLabel("Value", { exact: true }).fill('{"status": "REFUNDED"}');
    await press(dialog, "Produce");
    await dialog.getByText("The key does not match subject ui-sales-key").waitFor();
    await key.fill("42");
    await submit();
    await page.getByText('{"status":"REFUNDED"}').click();
    await press(page, "Produce again");
    assert.equal(await key.inputValue(), "42");
    await press(dialog, "Tombstone");
    await submit();
    await cluster.api("POST", "/topics/ui-sales/records?encode&encodeKey&key=7", { status: "PAID" });
    await cluster.api("POST", `/topics/ui-sales/records?key=${"%00".repeat(7)}%01`, { raw: 1 });

    const { records } = await cluster.api("GET", "/topics/ui-sales/records");
    assert.deepEqual(
      records.map((record) => [bytesOf(record, "key"), bytesOf(record, "value")]),
      [
        [framed(keyId, 84), framed(valueId, 2)],
        [framed(keyId, 84), null],
        [framed(keyId, 14), framed(valueId, 0)],
        [Buffer.of(0, 0, 0, 0, 0, 0, 0, 1), Buffer.from('{"raw":1}')],
      ],
    );
    for (const [query, keys] of [
      ["search=refunded", ["42"]],
      ["search=42", ["42", "42"]],
      ["filter=key_json<10", ["7"]],
      ["search=raw", ["hex 00 00 00 00 00 00 00 01"]],
    ]) {
      await open(`/topics/ui-sales/records?${query}`);
      await shownKeys(keys);
    }
    await open("/topics/ui-sales/trace?by=key&text=7");
    await page.getByText('{"status":"PAID"}').waitFor();
    await open("/topics/ui-sales/schema");
    await page.getByRole("link", { name: "ui-sales-key" }).waitFor();
  },
);

pageTest("Avro dates appear as dates, also from a referenced schema", async ({ page, cluster, open }) => {
  const register = (subject, schema, references) =>
    cluster.api("POST", `/subjects/${subject}/versions`, { type: "avro", schema: JSON.stringify(schema), references });
  await register("dates-stay", {
    type: "record",
    name: "Stay",
    fields: [{ name: "day", type: { type: "int", logicalType: "date" } }],
  });
  const at = { name: "at", type: { type: "long", logicalType: "timestamp-millis" } };
  await register("dates-value", { type: "record", name: "Trip", fields: [at, { name: "stay", type: "Stay" }] }, [
    { name: "Stay", subject: "dates-stay", version: 1 },
  ]);
  await cluster.api("POST", "/topics", { name: "dates", partitionCount: 1 });
  await cluster.api("POST", "/topics/dates/records?encode", { at: 1500, stay: { day: 365 } });

  await open("/topics/dates/records?fields=stay.day");
  await page.getByRole("cell", { name: "1971-01-01", exact: true }).click();
  await page.getByRole("region", { name: "Value" }).getByText("1970-01-01T00:00:01.500Z").waitFor();
  await press(page, "Display");
  await page.getByLabel("Show Avro dates").uncheck();
  await submit(page, "Apply");
  await page.getByRole("cell", { name: "365", exact: true }).waitFor();
  for (const path of ["/topics/dates", "/subjects/dates-value", "/subjects/dates-stay"])
    await cluster.api("DELETE", path);
});

pageTest("an edited copy keeps the branch of its union", async ({ page, cluster, open }) => {
  const branch = (name) => ({ type: "record", name, fields: [{ name: "id", type: "int" }] });
  await register(cluster, [{ name: "event", type: [branch("Opened"), branch("Closed")] }], "ui-doors-value");
  await cluster.api("POST", "/topics", { name: "ui-doors" });
  await cluster.api("POST", "/topics/ui-doors/records?encode", { event: { Closed: { id: 1 } } });

  await open("/topics/ui-doors/records");
  await page.getByText('{"event":{"id":1}}').click();
  await press(page, "Produce again");
  const dialog = page.getByRole("dialog");
  await dialog.getByLabel("Value", { exact: true }).fill('{"event":{"id":2}}');
  await press(dialog, "Produce");
  await dialog.waitFor({ state: "detached" });

  const { records } = await cluster.api("GET", "/topics/ui-doors/records?decode");
  assert.equal(records[1].decoded, '{"event":{"id":2}}');
  assert.deepEqual(records[1].valueOrigin.branches, { "/event": "Closed" });
  await assert.rejects(
    cluster.api("POST", "/topics/ui-doors/records?encode", { event: { id: 3 } }),
    /400 .*fits both Opened and Closed/,
  );
});
