import assert from "node:assert/strict";
import { pageTest } from "./harness/index.js";
import { PASSWORD, logIn, secureNode } from "./harness/secure.js";
import { dialogCloses, dialogShows, exported, press, submit } from "./harness/steps.js";

const NAME = "<img src=x onerror=alert(1)>/?#%";
const LONG = "9007199254740993";

async function importFile(page, text) {
  await page
    .getByRole("dialog")
    .getByLabel("File")
    .setInputFiles({ name: "d.json", mimeType: "application/json", buffer: Buffer.from(text) });
  await submit(page, "Import", { "Virtual host": NAME });
}

pageTest(
  "a virtual host gets a queue, messages and a policy, and is exported and deleted",
  async ({ page, cluster, open }) => {
    const row = page.getByRole("row", { name: NAME });
    await open("/vhosts");
    await press(page, "Create virtual host");
    await submit(page, "Save", { Name: NAME, Description: "Staging", Tags: "a, b" });
    await dialogCloses(page);
    await press(row, "Edit");
    await submit(page, "Save", { Description: "Testing" });
    await page.getByRole("row", { name: "Testing a, b" }).waitFor();

    await open("/definitions");
    await press(page, "Import");
    await importFile(page, "{");
    await dialogShows(page, "not a definitions file");
    const bindings = [{ source: "amq.direct", destination: "hosted", destination_type: "queue", routing_key: "k" }];
    await importFile(page, JSON.stringify({ queues: [{ name: "hosted", durable: true }], bindings }));
    await dialogCloses(page);

    const { queues } = await cluster.api("GET", "/queues");
    await open(`/queues/${encodeURIComponent(queues.find(({ vhost }) => vhost === NAME).name)}`);
    for (const text of ["one", "two"]) {
      await press(page, "Publish");
      await page.getByLabel("Value", { exact: true }).fill(text);
      await submit(page, "Publish");
      await dialogCloses(page);
    }

    await open("/policies");
    await press(page, "Create policy");
    await submit(page, "Save", { Name: NAME, "Virtual host": NAME, Definition: `{"max-length-bytes": ${LONG}}` });
    await page.getByLabel("Allow data loss").check();
    await submit(page, "Save");
    await dialogCloses(page);
    await press(row, "Edit");
    await submit(page, "Save", { Priority: "7" });
    await page.getByRole("row", { name: `max-length-bytes=${LONG} 7` }).waitFor();

    await open("/definitions");
    await press(page, "Export");
    const file = await exported(page, { "Virtual host": NAME });
    assert.ok(file.includes(LONG));
    await press(page, "Import");
    await importFile(page, file.replace(LONG, "1"));
    await dialogShows(page, "Allow data loss");

    await open("/policies");
    await press(row, "Delete");
    await submit(page, "Delete policy");
    await row.waitFor({ state: "detached" });

    await open("/vhosts");
    await press(row, "Delete");
    await dialogShows(page, /2 (records|messages)/);
    await submit(page, "Delete virtual host", { "to confirm": NAME });
    await row.waitFor({ state: "detached" });
  },
);

pageTest(
  "quotas are listed, and a user without permissions is told so",
  async ({ page }) => {
    const { cluster, funes } = await secureNode();
    await funes("quota", "set", "limited", "--produce", "10MiB", "--connections", "50");
    await page.goto(`${cluster.url()}/#/quotas`);
    await page.getByRole("row", { name: /limited 10.*MiB\/s not set 50/ }).waitFor();

    const open = (route) => page.goto(`${cluster.url().replace("http:", "https:")}/#${route}`);
    await page.goto("about:blank");
    await open("/quotas");
    await logIn(page, PASSWORD);
    await page.getByText("No permission").waitFor();
    await open("/policies");
    await page.getByText("No policies that you may see").waitFor();
    await open("/topics/visible");
    await press(page, "Empty or trim");
    await submit(page, "Preview");
    await dialogShows(page, /alice/i);
    await open("/exchanges");
    await press(page, "Create exchange");
    await submit(page, "Create", { Name: "denied" });
    await dialogShows(page, /alice/i);
    await open("/vhosts");
    await press(page, "Create virtual host");
    await submit(page, "Save", { Name: "denied" });
    await dialogShows(page, "only an administrator");

    await page.context().clearCookies();
    await open("/policies");
    await page.getByText("Your session has ended").waitFor();
  },
  { ignoreHTTPSErrors: true },
);
