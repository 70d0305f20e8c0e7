// Runs the test files in one process, so that they share one cluster and one browser.
// "npm test -- records groups" runs only the files whose names contain one of the words.
import { readdirSync } from "node:fs";
import { test } from "node:test";
import { stopAll } from "./harness/index.js";

const words = process.argv.slice(2);
const files = readdirSync(new URL(".", import.meta.url))
  .filter((name) => name.endsWith(".test.js"))
  .filter((name) => words.length === 0 || words.some((word) => name.includes(word)))
  .sort();
if (files.length === 0) {
  throw new Error(`no test file matches ${words.join(", ")}`);
}
for (const file of files) {
  await import(`./${file}`);
}
test("the browser and the cluster stop", stopAll);
