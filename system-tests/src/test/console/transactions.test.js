import assert from "node:assert/strict";
import { eventually, pageTest } from "./harness/index.js";

const button = (scope, name) => scope.getByRole("button", { name, exact: true });

pageTest(
  "an open transaction shows on its topic, and is aborted after a confirmation",
  async ({ page, cluster, open }) => {
    const id = `<img src=x onerror=alert(1)>/?#%`;
    await cluster.api("POST", "/topics", { name: "ui-held" });
    const options = ["--transactional-id", id, "--transaction-timeout", "10m"];
    const stop = cluster.startWriter("one\n", "produce", "ui-held", ...options);
    try {
      await eventually(async () => {
        const { findings } = await cluster.api("GET", "/topics/ui-held/explanation");
        assert.ok(findings.some(({ code }) => code === "open-transaction"));
      });
      await open("/topics/ui-held");
      await page.getByRole("region", { name: "Explanation" }).getByText(id).waitFor();
      await page.getByRole("link", { name: "Show transactions" }).click();

      const row = page.getByRole("row", { name: id });
      await row.getByRole("link", { name: "ui-held 1 partition" }).waitFor();
      await row.getByText("10 min", { exact: true }).waitFor();
      await button(row, `Abort ${id}`).click();
      const dialog = page.getByRole("dialog");
      await dialog.getByText(id).waitFor();
      await button(dialog, "Abort transaction").click();
      await row.getByText("by an operator").waitFor();
      assert.equal(await row.getByRole("button").count(), 0);
    } finally {
      await stop();
    }
  },
);
