import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { test } from "node:test";
import { interpret } from "../../../../listeners/http/src/main/resources/dev/funes/http/console/records/search.js";
import { eventually, pageTest } from "./harness/index.js";

const HTML = '<img src="x" onerror="alert(1)"><script>alert(2)</script>';

const produce = (cluster, topic, records) =>
  cluster.api(
    "POST",
    `/topics/${topic}/records`,
    { records },
    { "content-type": "application/vnd.funes.records+json" },
  );

async function createTopic(cluster, name, partitionCount, records = []) {
  await cluster.api("POST", "/topics", { name, partitionCount });
  if (records.length > 0) await produce(cluster, name, records);
}

const range = (first, last) =>
  Array.from({ length: Math.abs(last - first) + 1 }, (_, i) => first + i * Math.sign(last - first));
const button = (scope, name) => scope.getByRole("button", { name, exact: true });
const cells = async (page, column) =>
  (await page.locator(`.record-row > .record-${column}`).allTextContents()).map((text) => text.trim());
const showsOffsets = (page, offsets) =>
  eventually(async () => assert.deepEqual((await cells(page, "offset")).map(Number), offsets));

pageTest("records are paged in both directions from the end, an offset and a time", async ({ page, cluster, open }) => {
  const start = Math.floor(Date.now() / 60_000) * 60_000 - 600_000;
  const records = range(0, 129).map((n) => ({ partition: 1, timestamp: start + n * 1000, value: `{"n":${n}}` }));
  await createTopic(cluster, "rec-seek", 2, records);
  await open("/topics/rec-seek/records");
  await showsOffsets(page, range(129, 80));
  await button(page, "Older").click();
  await showsOffsets(page, range(79, 30));
  await button(page, "Newer").click();
  await showsOffsets(page, range(129, 80));

  await page.getByLabel("Position").selectOption("From offset");
  await page.getByLabel("Offset", { exact: true }).fill("70");
  await page.keyboard.press("Enter");
  await showsOffsets(page, range(70, 119));
  await button(page, "Older").click();
  await showsOffsets(page, range(20, 69));

  await page.getByLabel("Position").selectOption("From time");
  await page.getByLabel("Time", { exact: true }).fill(new Date(start + 125_000).toISOString().slice(0, 19));
  await button(page, "Search").click();
  await showsOffsets(page, range(125, 129));
  await page.reload();
  await showsOffsets(page, range(125, 129));

  await page.getByLabel("Partitions").fill("0");
  await page.keyboard.press("Enter");
  await page.getByText("No records here").waitFor();
});

test("the search box distinguishes text from filters", () => {
  for (const text of [
    "order-2992",
    "key-17",
    "key=abc",
    "key.pem",
    "<value>",
    '"key":1',
    "a.json.gz",
    "YQ==",
    "no value in topic",
  ]) {
    assert.equal(interpret(text).search, text);
  }
  for (const filter of [
    "json.paid",
    "!has(json.a)",
    'key = "a"',
    '"a" in headers',
    "5 < offset",
    "offset % 2 == 0",
    "partition in [1]",
  ]) {
    assert.equal(interpret(filter).filter, filter);
  }
});

pageTest("a filter runs on the server, and an invalid one is explained in place", async ({ page, cluster, open }) => {
  await createTopic(cluster, "rec-filter", 1, [
    ...range(0, 199).map((n) => ({ value: `{"n":${n}}` })),
    { key: "gone" },
  ]);
  await open("/topics/rec-filter/records");
  const filter = page.getByLabel("Filter");
  await filter.fill("json.n % 90 == 0");
  await filter.press("Enter");
  await showsOffsets(page, [180, 90, 0]);
  await page.getByText("201 scanned").waitFor();

  await filter.fill("json.n >");
  await filter.press("Enter");
  assert.match(
    await page.locator(".record-browser").getByRole("alert").innerText(),
    /line 1, column 9: unexpected end/,
  );
  assert.equal(await filter.getAttribute("aria-invalid"), "true");

  await button(page, "Examples").click();
  for (const example of await page.locator(".record-examples button code").allTextContents()) {
    assert.equal(interpret(example).filter, example);
    await cluster.api("GET", `/topics/rec-filter/records?filter=${encodeURIComponent(example)}`);
  }
  await page.getByRole("button", { name: "Tombstones" }).click();
  await page.keyboard.press("Enter");
  await showsOffsets(page, [200]);
  assert.deepEqual(await cells(page, "preview"), ["tombstone"]);

  // The node ends a page early after a million records. A limit of 1 has the same effect on a small topic.
  await page.route(/\/records\?/, (route) =>
    route.continue({
      url: route
        .request()
        .url()
        .replace(/limit=\d+/, "limit=1"),
    }),
  );
  await filter.fill("json.n % 50 == 0");
  await filter.press("Enter");
  await showsOffsets(page, [150, 100, 50]);
  await button(page, "Continue scanning").click();
  await showsOffsets(page, [150, 100, 50, 0]);
});

pageTest("plain text is found in keys and values, also in a live tail", async ({ page, cluster, open }) => {
  const odd = 'say "hi" \\ 😀 12345678901234567890123';
  await createTopic(cluster, "rec-text", 1, [
    { key: "order-2992" },
    { value: '{"id":"ORDER-2992"}' },
    { value: odd },
    { value: "the value > expected" },
  ]);
  await open("/topics/rec-text/records");
  const search = async (text) => {
    await page.getByLabel("Text or filter").fill(text);
    await page.keyboard.press("Enter");
  };
  await search(odd);
  await showsOffsets(page, [2]);
  await search("value > expected");
  await button(page, "Search for it as text instead").click();
  await showsOffsets(page, [3]);
  await search("x".repeat(5000));
  await page.getByText(/Cannot search for this text: .* the limit is 4096/).waitFor();
  await search("Order-2992");
  await showsOffsets(page, [1, 0]);

  await button(page, "Live tail").click();
  await page.getByText("Following").waitFor();
  await produce(cluster, "rec-text", [{ value: "other" }, { value: "order-2992 again" }]);
  await showsOffsets(page, [5, 1, 0]);
});

pageTest("record contents are formatted, and are always text", async ({ page, cluster, open }) => {
  const large = JSON.stringify({ text: "x".repeat(200_000) });
  await createTopic(cluster, "rec-contents", 1, [
    { key: HTML, value: HTML, headers: [{ name: `<b>${HTML}`, value: `<i>${HTML}` }] },
    { value: '{"id":12345678901234567890,"1":1.50}' },
    { value: "<a><script>alert(3)</script></a>" },
    { value_base64: Buffer.from([0xff, 0, 0x41]).toString("base64") },
    { value: "invoice\u202Efdp.exe" },
    { value: large },
  ]);
  await open("/topics/rec-contents/records?from=start");
  await button(page, "Partition 0, offset 0").focus();
  for (let i = 0; i < 6; i++) {
    await page.keyboard.press("Enter");
    await page.keyboard.press("ArrowDown");
  }
  await page.getByText("Showing the first 64 KiB of 195 KiB").waitFor();
  assert.deepEqual((await page.locator(".record-value").allTextContents()).slice(0, 5), [
    HTML,
    '{\n  "id": 12345678901234567890,\n  "1": 1.50\n}',
    "<a>\n  <script>alert(3)</script>\n</a>",
    `000000  ${"ff 00 41".padEnd(48)} ..A`,
    "invoiceU+202Efdp.exe",
  ]);
  assert.equal((await cells(page, "key"))[0], HTML);
  assert.deepEqual(await page.locator(".record-headers > *").allTextContents(), [`<b>${HTML}`, `<i>${HTML}`]);
  assert.equal(await page.locator(".records :is(img, script, b, i)").count(), 0);

  await button(page, "Copy the value").nth(1).click();
  await page.getByText("Copied.").waitFor();
  assert.equal(await page.evaluate(() => navigator.clipboard.readText()), '{"id":12345678901234567890,"1":1.50}');
  const [download] = await Promise.all([
    page.waitForEvent("download"),
    page.getByLabel("Download the value").last().click(),
  ]);
  assert.equal(await readFile(await download.path(), "utf8"), large);
});

pageTest("the produce dialog validates a record, and copies one byte for byte", async ({ page, cluster, open }) => {
  await createTopic(cluster, "rec-produce", 1);
  const stored = async () =>
    (await cluster.api("GET", "/topics/rec-produce/records")).records.map((record) => ({
      ...record,
      offset: 0,
      timestamp: 0,
    }));
  const position = { topic: "rec-produce", partition: 0, offset: 0, timestamp: 0 };
  await open("/topics/rec-produce/records");
  await page.getByText("This topic has no records").waitFor();
  const dialog = page.getByRole("dialog");

  await button(page, "Produce").click();
  await dialog.getByLabel("Value", { exact: true }).fill('{"a":');
  await button(dialog, "Produce").click();
  await dialog.getByText("The value is not JSON").waitFor();
  await dialog.getByLabel("Value", { exact: true }).fill('{"a": 1.0}');
  await dialog.getByLabel("Key", { exact: true }).fill("k");
  await button(dialog, "Add a header").click();
  await page.keyboard.type("trace");
  await dialog.getByLabel("Header value").fill("ff 00");
  await dialog.getByLabel("Header format").selectOption("Hex");
  await button(dialog, "Produce").click();
  await showsOffsets(page, [0]);
  const first = { ...position, key: "k", value: '{"a": 1.0}', headers: [{ name: "trace", value_base64: "/wA=" }] };
  assert.deepEqual(await stored(), [first]);

  await button(page, "Produce").click();
  await button(dialog, "File").click();
  await dialog.getByLabel("File").setInputFiles({ name: "a.bin", mimeType: "text/plain", buffer: Buffer.of(0xfe, 1) });
  await button(dialog, "Produce").click();
  await showsOffsets(page, [1, 0]);

  const awkward = { key: "", value: `\uFEFFa\r\n${"b".repeat(70_000)}`, headers: [{ name: "none", value: null }] };
  await produce(cluster, "rec-produce", [awkward]);
  await button(page, "Refresh").click();
  await button(page, "Partition 0, offset 2").click();
  await button(page, "Produce again").click();
  await button(dialog, "Produce").click();
  await showsOffsets(page, [3, 2, 1, 0]);
  const file = { ...position, key: null, value_base64: "/gE=", headers: [] };
  assert.deepEqual(await stored(), [first, file, { ...position, ...awkward }, { ...position, ...awkward }]);
});

pageTest("the live tail follows a topic, pauses, and keeps a bounded list", async ({ page, cluster, open }) => {
  await createTopic(cluster, "rec-tail", 1, [{ value: "earlier" }]);
  await open("/topics/rec-tail/records");
  await button(page, "Live tail").click();
  await page.getByText("Following").waitFor();
  await produce(cluster, "rec-tail", [{ value: HTML }]);
  await eventually(async () => assert.deepEqual(await cells(page, "preview"), [HTML, "earlier"]));

  await button(page, "Pause").click();
  await produce(
    cluster,
    "rec-tail",
    range(1, 3000).map((n) => ({ value: `${n}` })),
  );
  await page.getByText("3,000 new records").waitFor();
  await showsOffsets(page, [1, 0]);
  await button(page, "Resume").click();
  await showsOffsets(page, range(3001, 2902));

  await cluster.api("DELETE", "/topics/rec-tail");
  await page.getByText("Not found").waitFor();
});

pageTest("reading and the live tail continue when a leader is killed", async ({ page, cluster, open }) => {
  // One request per partition, because a request for several may be written in part.
  const produceToEach = (value) =>
    Promise.all(range(0, 5).map((partition) => produce(cluster, "rec-kill", [{ partition, value }])));
  await createTopic(cluster, "rec-kill", 6);
  await produceToEach("before");
  const shows = (value) =>
    eventually(async () => {
      const [partitions, values] = [await cells(page, "partition"), await cells(page, "preview")];
      assert.equal(new Set(partitions.filter((_, i) => values[i] === value)).size, 6);
    });
  await open("/topics/rec-kill/records?live=true");
  await shows("before");
  const { leader } = await eventually(async () => {
    const { partitions } = await cluster.api("GET", "/topics/rec-kill/partitions");
    return partitions.find(({ leader }) => leader > 1) ?? assert.fail("node 1 leads every partition");
  });
  await cluster.kill(leader);
  await produceToEach("after");
  await shows("after");

  await button(page, "Live tail").click();
  await page.getByText("records, newest first").waitFor();
  await shows("before");
  await shows("after");
});
