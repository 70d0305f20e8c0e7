import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { stringify } from "yaml";
import { FUNES } from "./harness/cluster.js";
import { Cluster, pageTest } from "./harness/index.js";

const PASSWORD = "correct hörse battery";

/** Starts one node that also accepts plaintext with full access, which the harness and the setup use. */
async function startSecureNode(cluster) {
  const env = { ...process.env, FUNES_PROFILES_FILE: join(cluster.directory, "profiles.json") };
  const funes = (...words) => promisify(execFile)(FUNES, words, { cwd: cluster.directory, env });
  const nodes = [{ id: 1, host: "127.0.0.1", port: 7070, "raft-port": 7170 }];
  writeFileSync(join(cluster.directory, "init.yaml"), stringify({ cluster: "secure", data: "unused", nodes }));
  writeFileSync(join(cluster.directory, "password"), PASSWORD);
  await funes("security", "init", "--config", "init.yaml");
  await cluster.start(1, {
    security: {
      ca: "security/ca.pem",
      certificate: "security/node-{id}.pem",
      key: "security/node-{id}.key",
      "super-users": ["admin"],
      "tls-mode": "allowed",
    },
  });
  const server = ["--timeout", "60s", "--server", (await cluster.api("GET", "/cluster")).nodes[0].address];
  const admin = [
    "--tls-ca",
    "security/ca.pem",
    "--tls-cert",
    "security-admin/user-admin.pem",
    "--tls-key",
    "security-admin/user-admin.key",
  ];
  await Promise.all([
    funes("user", "create", "alice", "--password-file", "password", ...server, ...admin),
    funes("acl", "add", "alice", "--producer", "--topic", "visible", ...server, ...admin),
    cluster.api("POST", "/topics", { name: "visible" }),
    cluster.api("POST", "/topics", { name: "secret" }),
  ]);
}

async function logIn(page, password) {
  await page.getByLabel("User").fill("alice");
  await page.getByLabel("Password").fill(password);
  await page.keyboard.press("Enter");
}

pageTest(
  "a user logs in, sees only what the access rules allow, and logs out",
  async ({ page }) => {
    const cluster = new Cluster("secure");
    try {
      await startSecureNode(cluster);
      const origin = cluster.url().replace("http:", "https:");
      await page.goto(`${origin}/#/topics/visible/settings`);
      await logIn(page, "wrong password");
      await page
        .getByRole("alert")
        .getByText(/password/)
        .waitFor();
      await logIn(page, PASSWORD);
      await page.getByText("need the DESCRIBE_CONFIGS permission").waitFor();

      await page.getByRole("link", { name: "Overview" }).first().click();
      await page.getByText("need the DESCRIBE permission on the cluster").waitFor();
      await page.getByRole("table", { name: "Busiest topics" }).getByText("visible").waitFor();
      assert.doesNotMatch(await page.locator("body").innerText(), /secret/);

      await page.goto(`${origin}/#/topics/secret`);
      await page.getByText("No permission").waitFor();
      await page.context().clearCookies();
      // Not by the link, which disappears if a poll notices the end of the session first.
      await page.goto(`${origin}/#/topics`);
      await page.getByText("Your session has ended").waitFor();
      await logIn(page, PASSWORD);
      await page.getByRole("link", { name: "visible" }).waitFor();

      await page.getByRole("button", { name: "Log out" }).click();
      await page.getByRole("heading", { name: "Log in" }).waitFor();
      await page.reload();
      await page.getByRole("heading", { name: "Log in" }).waitFor();
    } finally {
      await cluster.stop();
    }
  },
  { ignoreHTTPSErrors: true },
);
