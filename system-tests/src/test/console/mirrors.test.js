import { Cluster, pageTest } from "./harness/index.js";
import { freePort } from "./harness/ports.js";

pageTest(
  "a mirror shows its state, and its topic is read-only until it is promoted",
  async ({ page, cluster, open }) => {
    await open("/mirrors");
    await page.getByText("No mirrors").waitFor();

    const port = await freePort();
    const address = `127.0.0.1:${port}`;
    const source = await new Cluster("source").start(1, {}, { "kafka-port": port });
    await source.api("POST", "/topics", { name: "ui-mirrored" });
    await source.api("POST", "/topics/ui-mirrored/records", { id: 1 });
    const stop = cluster.startCommand("mirror", "run", "--from-kafka", address, "--topics", "ui-mirrored");
    const row = page.getByRole("row", { name: "ui-mirrored" });
    const readOnly = page.getByText(`This topic is a mirror of ${address}, and is read-only`);
    try {
      await row.getByText("Copying").waitFor();
      await row.getByRole("link").click();
      await readOnly.waitFor();

      await source.api("DELETE", "/topics/ui-mirrored");
      await page.getByRole("link", { name: "Show status" }).click();
      await row.getByText("Stopped").waitFor();
      await page.getByRole("alert").getByText("ui-mirrored, partition 0:").waitFor();
    } finally {
      await Promise.all([stop(), source.stop()]);
    }

    await row.getByRole("link").click();
    await page.getByText("At least one partition cannot be copied.").waitFor();
    cluster.startCommand("mirror", "promote", "--force", "--topics", "ui-mirrored");
    await readOnly.waitFor({ state: "detached" });
  },
);
