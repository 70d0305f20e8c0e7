// What every page has in common: the keyboard, themes, narrow windows and a lost connection.
import assert from "node:assert/strict";
import { eventually, pageTest } from "./harness/index.js";

const LONG_NAME = `ui-${"long".repeat(60)}`;

const focused = (page) => page.evaluate(() => document.activeElement.textContent.trim());

pageTest(
  "the console is usable by keyboard, and keeps the focus while it refreshes",
  async ({ page, cluster, open }) => {
    await cluster.api("POST", "/topics", { name: "ui-keys-a", partitionCount: 2 });
    await cluster.api("POST", "/topics", { name: "ui-keys-b" });
    await open("/topics?search=ui-keys&sort=partitionCount&order=desc");
    await page.getByRole("link", { name: "ui-keys-b" }).waitFor();
    await page.keyboard.press("Tab");
    assert.equal(await focused(page), "Skip to content");
    await page.keyboard.press("Enter");
    await page.keyboard.press("Tab");
    await page.keyboard.press("Enter");
    await page.getByRole("dialog", { name: "Create a topic" }).waitFor();
    await page.keyboard.press("Escape");
    await eventually(async () => assert.equal(await focused(page), "Create topic"));

    await page.getByRole("link", { name: "ui-keys-b" }).focus();
    await cluster.api("PATCH", "/topics/ui-keys-b", { partitionCount: 3 });
    await page.locator("tbody tr:first-child", { hasText: "ui-keys-b" }).waitFor();
    assert.equal(await focused(page), "ui-keys-b");

    await page.keyboard.press("Control+k");
    // One input event, because the response to a later keystroke would reset the selection.
    await page.keyboard.insertText("keys-");
    await eventually(async () => assert.equal(await page.getByRole("option").count(), 2));
    await page.getByRole("option", { name: "ui-keys-a", selected: true }).waitFor();
    await page.keyboard.press("ArrowDown");
    await page.keyboard.press("Enter");
    await page.getByRole("heading", { name: "ui-keys-b" }).waitFor();
  },
);

pageTest("a page recovers from a lost connection", async ({ page, open }) => {
  await open("/topics");
  await page.getByText(/^\d+ topics?$/).waitFor();
  await page.context().setOffline(true);
  await page.getByLabel("Search topics").fill("ui-nothing");
  await page.getByText("Cannot reach this node.").waitFor();
  await page.context().setOffline(false);
  await page.getByText("No topic matches “ui-nothing”").waitFor();
  assert.equal(await page.getByText("Cannot reach this node.").count(), 0);
});

pageTest(
  "the theme follows the system until it is switched, and both themes have WCAG AA contrast",
  async ({ page, open }) => {
    const isDark = async () => (await luminances(page)).page < 0.1;
    await open("/nothing");
    await page.getByText("No such page").waitFor();
    assert.ok(await isDark());
    assertContrast(await luminances(page));
    await page.getByLabel("Switch to the light theme").click();
    await page.reload();
    assert.ok(!(await isDark()));
    assertContrast(await luminances(page));
  },
  { colorScheme: "dark" },
);

pageTest(
  "no page scrolls sideways in a narrow window",
  async ({ page, cluster, open }) => {
    await cluster.api("POST", "/topics", { name: LONG_NAME });
    const pages = {
      "/": "Nodes",
      "/nodes/1": "Raft groups",
      "/topics": "Topics",
      [`/topics/${LONG_NAME}/partitions`]: "Partitions",
      [`/topics/${LONG_NAME}/settings`]: "Configs",
    };
    for (const [route, table] of Object.entries(pages)) {
      await open(route);
      await page.getByRole("table", { name: table, exact: true }).waitFor();
      assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth), route);
    }
  },
  { viewport: { width: 390, height: 800 } },
);

const TONES = ["accent", "ok", "warning", "problem"];
const BACKGROUNDS = ["page", "surface", "sunken", ...TONES.map((tone) => `${tone}-soft`)];
const GRAPHICS = ["control-line", "blue", "teal", "amber", "red", "violet"];

/** Returns the relative luminance of each color token in the current theme. */
function luminances(page) {
  return page.evaluate(
    (tokens) => {
      const probe = document.body.appendChild(document.createElement("span"));
      const linear = (channel) => (channel <= 0.04045 ? channel / 12.92 : ((channel + 0.055) / 1.055) ** 2.4);
      const entries = tokens.map((token) => {
        probe.style.color = `var(--${token})`;
        const [red, green, blue] = getComputedStyle(probe)
          .color.match(/\d+/g)
          .map((value) => linear(value / 255));
        return [token, 0.2126 * red + 0.7152 * green + 0.0722 * blue];
      });
      probe.remove();
      return Object.fromEntries(entries);
    },
    ["text", "muted", "on-accent", ...TONES, ...BACKGROUNDS, ...GRAPHICS],
  );
}

function assertContrast(luminance) {
  const check = (foregrounds, backgrounds, least) => {
    for (const [front, back] of foregrounds.flatMap((front) => backgrounds.map((back) => [front, back]))) {
      const [dark, light] = [luminance[front], luminance[back]].sort((a, b) => a - b);
      const ratio = (light + 0.05) / (dark + 0.05);
      assert.ok(ratio >= least, `--${front} on --${back} has a contrast of ${ratio}`);
    }
  };
  check(["text", "muted", ...TONES], BACKGROUNDS, 4.5);
  check(["on-accent"], ["accent", "problem"], 4.5);
  check(GRAPHICS, ["surface"], 3);
}
