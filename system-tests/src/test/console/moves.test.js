import { randomBytes } from "node:crypto";
import { pageTest } from "./harness/index.js";

pageTest("the overview shows a partition move until it is cancelled", async ({ page, cluster, open }) => {
  await cluster.api("POST", "/topics", { name: "ui-moved", partitionCount: 1 });
  for (let i = 0; i < 40; i++) {
    await cluster.api("POST", "/topics/ui-moved/records", randomBytes(100_000), {
      "content-type": "application/octet-stream",
    });
  }
  const [{ raftGroup }] = (await cluster.api("GET", "/topics/ui-moved/partitions")).partitions;
  const target = (raftGroup % 3) + 1;
  const move = (...words) => cluster.startCommand("topic", "move", "ui-moved:0", ...words);
  const moves = page.getByRole("table", { name: "Partition moves" });
  const row = moves.getByRole("row", { name: "ui-moved" });

  const commands = [move("--to-raft-group", `${target}`, "--rate", "20KiB", "--no-wait")];
  try {
    await open("/");
    await row.getByText("Copying").waitFor();
    await row.getByText(`${raftGroup} to ${target}`).waitFor();
    await row.getByText(/[1-9][\d.]* [KM]iB of 3\.8\d* MiB/).waitFor();

    // A healthy cluster reports no problem, so one is added to the real response.
    await page.route(/\/partition-moves/, async (route) => {
      const json = await cluster.api("GET", "/partition-moves");
      json.moves.forEach((each) => (each.problem = "the <b>disk</b> is full"));
      await route.fulfill({ json });
    });
    await row.getByText("The <b>disk</b> is full.").waitFor();
    await page.unrouteAll({ behavior: "wait" });

    commands.push(move("--cancel"));
    await moves.waitFor({ state: "detached" });
  } finally {
    await Promise.all(commands.map((stop) => stop()));
    await cluster.api("DELETE", "/topics/ui-moved");
  }
});
