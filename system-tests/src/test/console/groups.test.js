import assert from "node:assert/strict";
import { eventually, pageTest } from "./harness/index.js";

const button = (scope, name) => scope.getByRole("button", { name, exact: true });
const pathOf = (group) => `/groups/${encodeURIComponent(group)}`;
const rowsOf = (table) =>
  table
    .locator("tbody tr")
    .evaluateAll((rows) => rows.map((row) => [...row.cells].map((cell) => cell.innerText.trim())));
const hasRows = (table, rows) => eventually(async () => assert.deepEqual(await rowsOf(table), rows));

/** Creates a topic with 100 records in each of two partitions, and makes one commit per pair of offsets. */
async function createGroup(cluster, group, topic, commits) {
  await cluster.api("POST", "/topics", { name: topic, partitionCount: 2 });
  for (const partition of [0, 1]) {
    const headers = { "content-type": "application/x-ndjson" };
    await cluster.api("POST", `/topics/${topic}/records?partition=${partition}`, "{}\n".repeat(100), headers);
  }
  for (const commit of commits) {
    const offsets = commit.map((offset, partition) => ({ topic, partition, offset }));
    await cluster.api("POST", `${pathOf(group)}/offsets`, { offsets });
  }
  return async () => (await cluster.api("GET", `${pathOf(group)}/offsets`)).offsets.map(({ offset }) => offset);
}

pageTest("a group whose name is HTML is listed, shown and deleted", async ({ page, cluster, open }) => {
  const name = 'grp-<img src="x" onerror="alert(1)">/?#%';
  await createGroup(cluster, name, "grp-html", [[10, 70]]);
  await open("/groups");
  await page.getByLabel("Search groups").fill("GRP-<img");
  await eventually(async () => {
    const rows = await rowsOf(page.getByRole("table", { name: "Groups" }));
    assert.deepEqual(
      rows.map((row) => row.slice(0, 5)),
      [[name, "Empty", "grp-html", "0", "120"]],
    );
  });
  await page.getByRole("link", { name }).click();
  await page.getByRole("heading", { name }).waitFor();
  await page.locator(".explanation-summary").waitFor();
  assert.equal(await page.locator("main img").count(), 0);

  await page.getByRole("link", { name: "Partitions" }).click();
  await page.getByRole("link", { name: "70", exact: true }).click();
  await page.getByText("30 records, oldest first").waitFor();
  await page.goBack();

  await button(page, "Delete group").click();
  await page.getByRole("dialog").getByRole("textbox").fill(name);
  await page.keyboard.press("Enter");
  await page.getByRole("heading", { name: "Groups" }).waitFor();
  await open(pathOf(name));
  await page.getByText("Not found").waitFor();
});

pageTest("a reset shows its dry run first, and the toast undoes it", async ({ page, cluster, open }) => {
  const offsets = await createGroup(cluster, "grp-reset", "grp-reset", [[10, 70]]);
  await open("/groups/grp-reset");
  await button(page, "Reset offsets").click();
  const dialog = page.getByRole("dialog");
  const dryRun = dialog.getByRole("table", { name: "Dry run" });
  await hasRows(dryRun, [
    ["grp-reset/0", "10", "0", "10", "–"],
    ["grp-reset/1", "70", "0", "70", "–"],
  ]);
  await dialog.getByLabel("Reset to").selectOption("An offset");
  await dialog.getByText("Enter an offset").waitFor();
  assert.ok(await button(dialog, "Reset offsets").isDisabled());
  await dialog.getByLabel("Offset", { exact: true }).fill("40");
  await hasRows(dryRun, [
    ["grp-reset/0", "10", "40", "–", "30"],
    ["grp-reset/1", "70", "40", "30", "–"],
  ]);
  await dialog.getByLabel("Topic").selectOption("grp-reset");
  await dialog.getByLabel("Partitions").fill("1");
  await hasRows(dryRun, [["grp-reset/1", "70", "40", "30", "–"]]);
  assert.deepEqual(await offsets(), [10, 70]);

  await button(dialog, "Reset offsets").click();
  await page.getByText("Reset 1 partition of grp-reset").waitFor();
  assert.deepEqual(await offsets(), [10, 40]);
  await button(page, "Undo").click();
  await page.getByText("Undone.").waitFor();
  assert.deepEqual(await offsets(), [10, 70]);
});

pageTest("the timeline resets to a commit and to a bookmark, and undoes a reset", async ({ page, cluster, open }) => {
  const offsets = await createGroup(cluster, "grp-history", "grp-history", [
    [10, 10],
    [20, 30],
    [50, 60],
  ]);
  await open("/groups/grp-history/history");
  const dialog = page.getByRole("dialog");
  const timeline = page.getByRole("slider");
  const selected = page.getByRole("region", { name: "Selected point" });
  const selects = (name) => selected.getByRole("heading", { name }).waitFor();
  async function resetToSelected(effect) {
    await button(page, "Reset to this point").click();
    await dialog.getByText(effect).waitFor();
    await button(dialog, "Reset offsets").click();
    await dialog.waitFor({ state: "detached" });
  }

  await button(page, "Add a bookmark").click();
  await dialog.getByRole("textbox").fill("before-deploy");
  await page.keyboard.press("Enter");
  await selects("before-deploy");
  await hasRows(selected, [
    ["grp-history/0", "50"],
    ["grp-history/1", "60"],
  ]);

  await timeline.press("Home");
  await timeline.press("ArrowRight");
  await selects("Commit #2");
  await hasRows(selected, [
    ["grp-history/0", "10", "20", "+10"],
    ["grp-history/1", "10", "30", "+20"],
  ]);
  await resetToSelected("60 records will be read again.");
  assert.deepEqual(await offsets(), [20, 30]);

  await timeline.press("Shift+ArrowRight");
  await selects("before-deploy");
  await resetToSelected("60 records will be skipped.");
  assert.deepEqual(await offsets(), [50, 60]);

  await button(page, "Undo reset #5").click();
  await selects("Undo #6");
  assert.deepEqual(await offsets(), [20, 30]);
  await page.getByRole("button", { name: "Reset #5 Undone" }).waitFor();
  assert.equal(await page.locator(".timeline-pin").count(), 4);
  await timeline.click({ position: { x: 10, y: 20 } });
  await selects("before-deploy");

  await button(page, "Delete bookmark").click();
  await button(dialog, "Delete bookmark").click();
  await eventually(async () => assert.equal(await page.locator(".timeline-pin").count(), 3));
});

pageTest("a running group shows its member, and is paused and resumed", async ({ page, cluster, open }) => {
  const offsets = await createGroup(cluster, "grp-live", "grp-live", [[0, 0]]);
  const stop = cluster.startCommand("consume", "grp-live", "--group", "grp-live");
  try {
    await open("/groups/grp-live");
    await page.getByRole("table", { name: "Members" }).getByText("Connected", { exact: true }).waitFor();
    await eventually(async () => assert.deepEqual(await offsets(), [100, 100]));
    await button(page, "Pause").click();
    await page.locator(".page-title").getByText("Paused").waitFor();
    await button(page, "Resume").click();
    await page.locator(".page-title").getByText("Stable").waitFor();
  } finally {
    await stop();
  }
});
