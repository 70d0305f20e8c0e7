// What a user does on many pages.
import { readFile } from "node:fs/promises";

export const press = (scope, name) => scope.getByRole("button", { name, exact: true }).click();

/** Fills the fields of the open dialog by their labels, and presses a button. */
export async function submit(page, button, fields = {}) {
  const dialog = page.getByRole("dialog");
  for (const [label, value] of Object.entries(fields)) await dialog.getByLabel(label).fill(value);
  await press(dialog, button);
}

export const dialogShows = (page, text) => page.getByRole("dialog").getByText(text).first().waitFor();

export const dialogCloses = (page) => page.getByRole("dialog").waitFor({ state: "detached" });

/** Submits an export dialog, and returns the text of the file. */
export async function exported(page, fields) {
  const [download] = await Promise.all([page.waitForEvent("download"), submit(page, "Export", fields)]);
  return readFile(await download.path(), "utf8");
}
