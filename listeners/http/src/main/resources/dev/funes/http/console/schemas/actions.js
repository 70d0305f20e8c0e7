// The changes that the page of a subject offers.
import { request } from "../app/api.js";
import { navigate, path } from "../app/location.js";
import { html, nothing } from "../lib.js";
import { confirmAction, field, formText, openDialog, options } from "../ui/dialog.js";
import { icon } from "../ui/icons.js";
import { toast } from "../ui/toast.js";
import { registerSchema } from "./register.js";

/** @import { Page } from "../app/page.js" */

const MODES = {
  backward: "Backward: can read the latest version's data",
  "backward-transitive": "Backward, with every version",
  forward: "Forward: the latest version can read its data",
  "forward-transitive": "Forward, with every version",
  full: "Full: backward and forward",
  "full-transitive": "Full, with every version",
  none: "None: any change is allowed",
  default: "The registry's default",
};

/**
 * @param {Page} page
 * @param {import("./subject.js").Loaded} loaded
 */
export function subjectActions(page, { subject, shown: { schema } }) {
  return html`<button type="button" class="button primary" @click=${() => registerSchema(subject.name, schema)}>
      ${icon("plus")}New version
    </button>
    <button type="button" class="button" @click=${() => setCompatibility(page, subject)}>Set compatibility</button>
    ${subject.versionCount > 1 ? html`<button type="button" class="button destructive" @click=${() => deleteVersion(page, schema.version)}>Delete version ${schema.version}</button>` : nothing}
    <button type="button" class="button destructive" @click=${() => deleteSubject(subject.name)}>
      Delete subject
    </button>`;
}

/**
 * @param {Page} page
 * @param {Api.Subject} subject
 */
function setCompatibility(page, subject) {
  void openDialog({
    title: "Set compatibility",
    submit: "Save",
    body: () =>
      field(
        "Rule for a new version",
        html`<select name="mode">
          ${options(Object.entries(MODES), subject.compatibility)}
        </select>`,
      ),
    onSubmit: async (form) => {
      const target = path`/subjects/${subject.name}/compatibility`;
      const compatibility = formText(form, "mode");
      const now = await (compatibility === "default"
        ? request("DELETE", target)
        : request("PUT", target, { json: { compatibility } }));
      toast(`The compatibility is now ${now.compatibility}.`);
      await page.refresh();
    },
  });
}

/**
 * @param {Page} page
 * @param {number} version
 */
function deleteVersion(page, version) {
  void confirmAction({
    title: `Delete version ${version}`,
    text: "This hides the version. Records that carry its id can still be decoded.",
    submit: "Delete",
    action: async () => {
      await request("DELETE", path`/subjects/${page.name}/versions/${version}`);
      toast(`Deleted version ${version}.`);
      page.setQuery({ version: null, compare: null });
    },
  });
}

/** @param {string} name */
function deleteSubject(name) {
  void confirmAction({
    title: "Delete the subject",
    text: "This hides every version. Records that carry their ids can still be decoded.",
    typed: name,
    submit: "Delete",
    action: async () => {
      await request("DELETE", path`/subjects/${name}`);
      toast(`Deleted the subject ${name}.`);
      navigate("/schemas");
    },
  });
}
