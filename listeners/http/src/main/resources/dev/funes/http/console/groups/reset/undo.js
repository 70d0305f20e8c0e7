import { request } from "../../app/api.js";
import { toast } from "../../ui/toast.js";
import { groupPath } from "../common.js";

/** @import { Page } from "../../app/page.js" */

/** Closes the toast that offers the latest undo. */
let closeOffer = () => {};

/**
 * Reports a reset in a toast that can undo it.
 * @param {Page} page
 * @param {number} historyId
 * @param {string} text
 */
export function offerUndo(page, historyId, text) {
  closeOffer();
  closeOffer = toast(text, { action: { label: "Undo", run: () => undo(page, historyId) } });
}

/**
 * Undoes one history entry. The node rejects it if a newer reset has been made since.
 * @param {Page} page
 * @param {number} historyId
 */
export async function undo(page, historyId) {
  await request("POST", `${groupPath(page.name)}/undo`, { json: { historyId } });
  closeOffer();
  toast(`Undone. The offsets of ${page.name} are as before entry #${historyId}.`);
  await page.refresh();
}
