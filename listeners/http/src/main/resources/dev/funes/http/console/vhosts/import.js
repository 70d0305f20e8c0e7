// The dialog that imports a definitions file. The file is sent unchanged, and parsed only for the preview.
import { asApiError, request } from "../app/api.js";
import { parseExact } from "../app/exact-json.js";
import { path } from "../app/location.js";
import { html, nothing } from "../lib.js";
import { visible } from "../records/content.js";
import { codeInput, field, formText, openDialog } from "../ui/dialog.js";
import { bytes, plural, sentence } from "../ui/format.js";
import { dataLossCheck } from "../ui/impact.js";
import { toast } from "../ui/toast.js";

const FILE_BYTES_MAX = 4 * 1024 * 1024;
const WARNINGS_MAX = 100;

/** @param {string} vhost empty for all */
export const definitionsPath = (vhost) => (vhost ? path`/definitions/${vhost}` : "/definitions");

/** @param {string} hint */
export const hostField = (hint) => field("Virtual host", codeInput("vhost"), hint);

export async function openImportDialog() {
  const loss = dataLossCheck();
  /** @type {string[]} */
  let warnings = [];
  await openDialog({
    title: "Import definitions",
    submit: "Import",
    body: () => [
      html`<p>This creates what is missing, and can replace policies, users and permissions.</p>`,
      field(
        "File",
        html`<input name="file" type="file" accept=".json" required />`,
        `At most ${bytes(FILE_BYTES_MAX)}.`,
      ),
      hostField("Leave it empty to use those that the file names."),
      loss.view(),
    ],
    onSubmit: async (form) => {
      const file = /** @type {File} */ (form.get("file"));
      if (file.size > FILE_BYTES_MAX) throw new Error(`the file is larger than ${bytes(FILE_BYTES_MAX)}`);
      const vhost = formText(form, "vhost");
      if (!(await loss.allows(policyChanges(await file.text(), vhost)))) return false;
      const result = await request("POST", definitionsPath(vhost), {
        api: "management",
        body: file,
        contentType: "application/json",
      });
      warnings = result?.warnings ?? [];
      toast("Imported the definitions.");
      return true;
    },
  });
  if (warnings.length > 0) showWarnings(warnings);
}

/**
 * The policies of a file, which can drop the messages of existing queues.
 * @param {string} text
 * @param {string} vhost
 * @returns {Api.ProposedChange[]}
 */
function policyChanges(text, vhost) {
  /** @type {(entry: any, operator: boolean) => Api.ProposedChange} */
  const set = (entry, operator) => ({
    action: "set-policy",
    name: entry.name,
    virtualHost: vhost || entry.vhost,
    operator,
    policy: operator ? entry.value : entry,
  });
  try {
    /** @type {{policies?: any[], parameters?: any[]}} */
    const { policies, parameters } = parseExact(text);
    return [
      ...(policies ?? []).map((each) => set(each, false)),
      ...(parameters ?? []).filter((each) => each.component === "operator_policy").map((each) => set(each, true)),
    ];
  } catch (error) {
    throw new Error(`this is not a definitions file: ${asApiError(error).message}`, { cause: error });
  }
}

/** @param {string[]} warnings */
function showWarnings(warnings) {
  void openDialog({
    title: `Imported with ${plural(warnings.length, "warning")}`,
    body: () => [
      warnings.slice(0, WARNINGS_MAX).map((each) => html`<p>${visible(sentence(each))}</p>`),
      warnings.length > WARNINGS_MAX
        ? html`<p class="muted">These are the first ${WARNINGS_MAX}. The node logs all of them.</p>`
        : nothing,
    ],
  });
}
