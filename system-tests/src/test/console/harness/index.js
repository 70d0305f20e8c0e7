// The shared cluster and browser. Both start with the first test that needs them.
import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { launchBrowser, openPage } from "./browser.js";
import { Cluster, OUTPUT, stopClusters } from "./cluster.js";
import { WAIT_MILLIS } from "./wait.js";

export { Cluster } from "./cluster.js";
export { eventually } from "./wait.js";

let sharedCluster;
let sharedBrowser;
rmSync(OUTPUT, { recursive: true, force: true });

/**
 * Declares a test with a new page. `body` receives {page, cluster, open}; open("/topics") shows that route on node 1.
 * `options` are those of Playwright's browser context. Killed nodes are restarted after the test.
 */
export function pageTest(name, body, options = {}) {
  test(name, { timeout: 8 * WAIT_MILLIS }, async () => {
    sharedCluster ??= new Cluster("console").start(3);
    sharedBrowser ??= launchBrowser();
    const [cluster] = await Promise.all([sharedCluster, sharedBrowser]);
    await cluster.awaitPreferredLeaders();
    try {
      await withPage(name, options, (page) => {
        const open = async (route, node = 1) => {
          // The page of another node would keep polling during the navigation, which counts as a fault.
          if (page.url().startsWith("http") && new URL(page.url()).origin !== cluster.url(node)) {
            await page.goto("about:blank");
          }
          await page.goto(`${cluster.url(node)}/#${route}`);
        };
        return body({ page, cluster, open });
      });
    } finally {
      await cluster.restartKilled();
    }
  });
}

/** Calls `body` with a new page, and fails if the page has a fault. It does not start the shared cluster. */
export async function withPage(name, options, body) {
  const { page, faults } = await openPage(await (sharedBrowser ??= launchBrowser()), options);
  try {
    await body(page);
    assert.deepEqual(faults, []);
  } catch (error) {
    const path = join(OUTPUT, `${name.replace(/\W+/g, "-").slice(0, 100)}.png`);
    await page.screenshot({ path, fullPage: true }).then(
      () => console.error(`Screenshot: ${path}`),
      (cause) => console.error(`No screenshot: ${cause.message}`),
    );
    faults.forEach((fault) => console.error(fault));
    throw error;
  } finally {
    await page.context().close();
  }
}

/** Stops the browser and every cluster. */
export async function stopAll() {
  await Promise.all([stopClusters(), sharedBrowser?.then((browser) => browser.close())]);
}
