// The dialog that saves the selected records as a file.
import { html, nothing } from "../lib.js";
import { field, formText, openDialog, select } from "../ui/dialog.js";
import { download } from "../ui/download.js";
import { bytes, count, plural } from "../ui/format.js";
import { notice } from "../ui/states.js";
import { toast } from "../ui/toast.js";
import { BYTES_MAX, ExportFile, RECORDS_MAX, SECONDS_MAX } from "./export-file.js";

const FORMATS = Object.entries({ jsonl: "JSON Lines, with the exact bytes", csv: "CSV, as displayed" });

/**
 * @param {string} topic
 * @param {import("./pages.js").Selection} selection
 * @param {import("./display.js").Display} display
 */
export function openExportDialog(topic, selection, display) {
  const closed = new AbortController();
  /** @type {ExportFile | undefined} */
  let reading;
  let warning = "";

  /** @param {FormData} form */
  async function save(form) {
    const format = formText(form, "format");
    const file = (reading = new ExportFile(format, display));
    warning = "";
    const limit = await file
      .read(topic, selection, Number(form.get("limit")), closed.signal)
      .catch((error) => (closed.signal.aborted ? undefined : Promise.reject(error)))
      .finally(() => (reading = undefined));
    if (closed.signal.aborted) return false;
    download(`${topic}.${format}`, file.lines);
    const saved = `Exported ${plural(file.records, "record")}.`;
    if (limit) warning = `${saved} The export stopped at its limit of ${limit}, so the file may be incomplete.`;
    else toast(saved);
    return !limit;
  }

  void openDialog({
    title: `Export from ${topic}`,
    submit: "Export",
    body: () => [
      html`<p>Saves the records of the current search, ${selection.from ? "oldest" : "newest"} first.</p>`,
      field("Format", select("format", FORMATS)),
      field(
        "Records at most",
        html`<input name="limit" type="number" required min="1" max=${RECORDS_MAX} value="10000" />`,
        `Up to ${count(RECORDS_MAX)}. An export also stops at ${bytes(BYTES_MAX)}, or after ${SECONDS_MAX} s.`,
      ),
      reading ? notice("info", `${count(reading.records)} found, ${count(reading.scanned)} scanned…`) : nothing,
      warning ? notice("warning", warning) : nothing,
    ],
    onSubmit: save,
    onClose: () => closed.abort(),
  });
}
