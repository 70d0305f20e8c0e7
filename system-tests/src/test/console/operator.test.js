import assert from "node:assert/strict";
import { eventually, pageTest } from "./harness/index.js";
import { PASSWORD, logIn, secureNode } from "./harness/secure.js";

const MARKUP = "<img src=x onerror=alert(1)>/?#%";

const press = (scope, name) => scope.getByRole("button", { name, exact: true }).click();

async function fill(page, values) {
  for (const [label, value] of Object.entries(values)) {
    await page.getByRole("dialog").getByRole("textbox", { name: label, exact: true }).fill(value);
  }
}

async function submit(page, name) {
  await press(page.getByRole("dialog"), name);
  await page.getByRole("dialog").waitFor({ state: "detached" });
}

pageTest("a client of another node is found and disconnected", async ({ page, cluster, open }) => {
  await cluster.api("POST", "/topics", { name: "ui-connected" });
  const stop = cluster.startCommand("consume", "ui-connected", "--group", "ui-connected");
  try {
    await open("/connections", 2);
    const row = page.getByRole("row", { name: /funes consume, pid/ }).first();
    await row.waitFor();
    await page.getByLabel("Protocol").selectOption("grpc");
    await page.getByLabel("Node", { exact: true }).selectOption("1");
    await page.getByRole("searchbox").fill("funes consume");
    await page.getByText("1 connection", { exact: true }).waitFor();
    const address = await row.getByRole("cell").first().innerText();
    await press(row, "Close");
    await submit(page, "Close connection");
    await page.getByRole("cell", { name: address }).waitFor({ state: "detached" });
  } finally {
    await stop();
  }
});

pageTest("a schema is registered, changed and deleted", async ({ page, cluster, open }) => {
  const record = (name, fields) => JSON.stringify({ type: "record", name, fields });
  const price = { name: "price", type: "Money" };
  await cluster.api("POST", "/subjects/ui-money/versions", { type: "avro", schema: record("Money", []) });
  await open("/schemas");
  await press(page, "Register schema");
  await press(page, "Add reference");
  await fill(page, {
    Subject: MARKUP,
    Definition: record("Order", [price]),
    "Referenced name": "Money",
    "In subject": "ui-money",
  });
  await submit(page, "Register");

  await press(page, "New version");
  assert.match(await page.getByLabel("Definition").inputValue(), /\n +"name": "Order"/);
  const breaking = { Definition: record("Order", [price, { name: "buyer", type: "string" }]) };
  await fill(page, breaking);
  await press(page, "Register");
  await page.getByRole("alert").getByText(/buyer/).waitFor();
  await press(page, "Cancel");

  await press(page, "Set compatibility");
  await page.getByLabel("Rule for a new version").selectOption("forward");
  await submit(page, "Save");
  await press(page, "New version");
  await fill(page, breaking);
  await submit(page, "Register");
  await press(page, "Delete version 2");
  await submit(page, "Delete");
  await eventually(async () => assert.doesNotMatch(await page.locator("pre").innerText(), /buyer/));
  await press(page, "Delete subject");
  await page.getByLabel("to confirm").fill(MARKUP);
  await submit(page, "Delete");
  await page.getByRole("table", { name: "Subjects" }).waitFor();
  assert.equal(await page.getByRole("link", { name: MARKUP, exact: true }).count(), 0);
});

pageTest("no password is sent without TLS", async ({ page, open }) => {
  await open("/users");
  await page.getByText("Security is off").waitFor();
  await press(page, "Create user");
  await fill(page, { Name: "bob", Password: PASSWORD, "Repeat the password": PASSWORD });
  await press(page, "Create");
  await page.getByText("sent only over HTTPS").waitFor();
});

async function manageRules(page, cluster) {
  await page.getByRole("link", { name: "0 rules" }).click();
  await press(page, "Add rules");
  await fill(page, { Name: "orders." });
  for (const name of ["Match as a prefix", "read", "write"]) await page.getByLabel(name, { exact: true }).check();
  await submit(page, "Add");
  await press(page.getByRole("row", { name: /write/ }), "Remove");
  await submit(page, "Remove rule");
  const { rules } = await cluster.api("GET", "/access-rules?search=orders");
  assert.deepEqual(
    rules.map((rule) => [rule.principal, rule.operation, rule.pattern]),
    [[MARKUP, "read", "prefix"]],
  );

  await press(page, "Test access");
  await fill(page, { Name: "orders.eu" });
  await press(page, "Test");
  await page.getByText(`Allowed by allow ${MARKUP} read on topic prefix orders.`).waitFor();
  await page.getByLabel("Operation").selectOption("write");
  await press(page, "Test");
  await page.getByText("Denied because no rule allows it").waitFor();
  await press(page, "Cancel");
}

async function manageUser(page, cluster) {
  await page.getByRole("link", { name: "Access", exact: true }).click();
  await press(page, "Create user");
  await fill(page, { Name: MARKUP, Password: PASSWORD, "Repeat the password": "another one" });
  await press(page, "Create");
  await page.getByText("The passwords differ").waitFor();
  await fill(page, { "Repeat the password": PASSWORD });
  await submit(page, "Create");
  await manageRules(page, cluster);

  await page.getByRole("link", { name: "Users" }).click();
  await press(page.getByRole("row", { name: MARKUP }), "Delete");
  await page.getByLabel("to confirm").fill(MARKUP);
  await submit(page, "Delete user");
  await page.getByText("2 users", { exact: true }).waitFor();

  await press(page.getByRole("row", { name: "olga" }), "Set password");
  await page.getByText("This is your own user").waitFor();
  await fill(page, { Password: " with spaces ", "Repeat the password": " with spaces " });
  await submit(page, "Save");
  await page.getByText("Your session has ended").waitFor();
  await logIn(page, " with spaces ", "olga");
  await page.getByRole("table", { name: "Users" }).waitFor();
}

pageTest(
  "an operator sees the last backup, and manages a user and its rules",
  async ({ page }) => {
    const { cluster, funes } = await secureNode();
    await funes("user", "create", "olga", "--password-file", "password");
    await cluster.api("POST", "/access-rules", {
      rules: [{ principal: "olga", effect: "allow", operation: "alter", resourceType: "cluster" }],
    });
    const [id] = /\d{8}-\d{6}-\w{4}/.exec((await funes("backup", "create")).stdout);
    await page.goto(cluster.url().replace("http:", "https:"));
    await logIn(page, PASSWORD, "olga");
    await page.getByRole("region", { name: "Last backup" }).getByText(id).waitFor();
    const overflow = () => page.locator(".top-bar nav").evaluate((nav) => nav.scrollWidth - nav.clientWidth);
    for (const width of [800, 960, 1440, 1280]) {
      await page.setViewportSize({ width, height: 800 });
      assert.equal(await overflow(), 0, `the navigation fits in ${width} pixels`);
    }
    await manageUser(page, cluster);
  },
  { ignoreHTTPSErrors: true },
);
