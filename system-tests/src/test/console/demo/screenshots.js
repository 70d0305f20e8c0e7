// Takes screenshots of the cluster of demo/cluster.js: node demo/screenshots.js URL [WORD...]
// With words, it takes only those whose file name contains one of them. docs/operations/console.png is overview-readme.png.
import { fileURLToPath } from "node:url";
import { launchBrowser, openPage } from "../harness/browser.js";

const OUTPUT = fileURLToPath(new URL("../target/screenshots/", import.meta.url));

const WINDOWS = {
  light: { viewport: { width: 1360, height: 860 }, colorScheme: "light" },
  dark: { viewport: { width: 1360, height: 860 }, colorScheme: "dark" },
  narrow: { viewport: { width: 390, height: 800 }, colorScheme: "light" },
  readme: { viewport: { width: 1280, height: 938 }, colorScheme: "light", deviceScaleFactor: 1.125 },
};

/** Each page has its route, and optionally the name of a button to press. */
const PAGES = {
  overview: ["/"],
  node: ["/nodes/2"],
  topics: ["/topics"],
  create: ["/topics", "Create topic"],
  jump: ["/topics", "Go to a topic, group or queue"],
  topic: ["/topics/orders"],
  empty: ["/topics/orders.dead-letters"],
  records: ["/topics/orders/records"],
  partitions: ["/topics/orders/partitions"],
  settings: ["/topics/orders/settings"],
  retention: ["/topics/orders/settings", "Edit Retention time"],
  delete: ["/topics/orders", "Delete topic"],
  transactions: ["/transactions"],
  connections: ["/connections"],
  users: ["/users"],
  "rules-add": ["/rules", "Add rules"],
  "schema-register": ["/schemas", "Register schema"],
  queues: ["/queues"],
  queue: ["/queues/receipts"],
  "queue-create": ["/queues", "Create queue"],
  "queue-waiting": ["/queues/receipts/waiting"],
  trace: ["/topics/payments/trace?by=position&text=0:0"],
  "queue-dead-letters": ["/queues/receipts/dead-letters"],
  exchanges: ["/exchanges"],
  exchange: ["/exchanges/alerts"],
  groups: ["/groups"],
  history: ["/groups/warehouse-export/history"],
  reset: ["/groups/warehouse-export", "Reset offsets"],
  group: ["/groups/warehouse-export"],
};

const [url, ...words] = process.argv.slice(2);
if (!url) throw new Error("usage: node demo/screenshots.js URL [WORD...]");

const browser = await launchBrowser();
for (const [window, options] of Object.entries(WINDOWS)) {
  const { page, faults } = await openPage(browser, options);
  page.on(
    "console",
    (message) => message.type() === "error" && faults.push(`${message.text()} ${message.location().url}`),
  );
  for (const [name, [route, button]] of Object.entries(PAGES)) {
    const file = `${name}-${window}.png`;
    if (window === "readme" && name !== "overview") continue;
    if (words.length > 0 && !words.some((word) => file.includes(word))) continue;
    await page.goto("about:blank");
    await page.goto(`${url}/#${route}`);
    await page.locator("h1").waitFor();
    if (button) await page.getByRole("button", { name: button, exact: true }).click();
    await page.waitForFunction(() => !document.querySelector('.loading, .sparkline path[d=""]'));
    await page.waitForTimeout(1000);
    await page.screenshot({ path: OUTPUT + file, fullPage: !button && window !== "readme" });
    console.log(OUTPUT + file);
  }
  faults.forEach((fault) => console.error(fault));
  await page.context().close();
}
await browser.close();
