import { execFile } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { stringify } from "yaml";
import { Cluster, FUNES } from "./cluster.js";

export const PASSWORD = "correct hörse battery";

let shared;

/** The shared node with security and an object store, and a function that runs a command as its super-user. */
export function secureNode() {
  return (shared ??= start(new Cluster("secure")));
}

/** The node also accepts plaintext with full access, which the harness and the setup use. */
async function start(cluster) {
  mkdirSync(join(cluster.directory, "store"));
  const env = { ...process.env, FUNES_PROFILES_FILE: join(cluster.directory, "profiles.json") };
  const funes = (...words) => promisify(execFile)(FUNES, words, { cwd: cluster.directory, env });
  const nodes = [{ id: 1, host: "127.0.0.1", port: 7070, "raft-port": 7170 }];
  writeFileSync(join(cluster.directory, "init.yaml"), stringify({ cluster: "secure", data: "unused", nodes }));
  writeFileSync(join(cluster.directory, "password"), PASSWORD);
  await funes("security", "init", "--config", "init.yaml");
  await cluster.start(1, {
    "object-store": { directory: "store" },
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
  return { cluster, funes: (...words) => funes(...words, ...server, ...admin) };
}

export async function logIn(page, password, user = "alice") {
  await page.getByLabel("User").fill(user);
  await page.getByLabel("Password").fill(password);
  await page.keyboard.press("Enter");
}
