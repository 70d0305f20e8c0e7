// The dialogs that create and delete a bookmark.
import { request } from "../../app/api.js";
import { path } from "../../app/location.js";
import { html } from "../../lib.js";
import { confirmAction, field, formText, openDialog } from "../../ui/dialog.js";

/** @type {(group: string, name: string) => string} */
const bookmarkPath = (group, name) => path`/groups/${group}/bookmarks/${name}`;

/**
 * @param {string} group
 * @returns {Promise<string | undefined>} the name of the new bookmark, unless the user cancels
 */
export async function createBookmark(group) {
  let name = "";
  const created = await openDialog({
    title: "Add a bookmark",
    submit: "Add bookmark",
    body: () =>
      html`<p>
          A bookmark saves the group's current offsets, so that you can reset to them later. It does not expire with the
          history.
        </p>
        ${field("Name", html`<input name="name" placeholder="before-deploy" spellcheck="false" autocapitalize="off" />`, "Letters, digits, periods, underscores and hyphens.")}
        <label class="check"><input type="checkbox" name="replace" /> Replace a bookmark of this name</label>`,
    canSubmit: (form) => formText(form, "name") !== "",
    onSubmit: (form) => {
      name = formText(form, "name");
      return request("PUT", bookmarkPath(group, name), { query: { replace: form.has("replace") } });
    },
  });
  return created ? name : undefined;
}

/**
 * @param {string} group
 * @param {string} name
 */
export function deleteBookmark(group, name) {
  return confirmAction({
    title: "Delete the bookmark",
    text: html`This deletes the bookmark <b>${name}</b>. The group's offsets do not change.`,
    submit: "Delete bookmark",
    action: () => request("DELETE", bookmarkPath(group, name)),
  });
}
