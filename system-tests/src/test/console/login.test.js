import assert from "node:assert/strict";
import { pageTest } from "./harness/index.js";
import { PASSWORD, logIn, secureNode } from "./harness/secure.js";

pageTest(
  "a user logs in, sees only what the access rules allow, and logs out",
  async ({ page }) => {
    const { cluster } = await secureNode();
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
  },
  { ignoreHTTPSErrors: true },
);
