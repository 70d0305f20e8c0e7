// Empties or trims a topic. A dry run fixes the offsets, so only the records of the preview are deleted.
import { request } from "../app/api.js";
import { path } from "../app/location.js";
import { html, nothing } from "../lib.js";
import { confirmAction, field, formText, openDialog, select } from "../ui/dialog.js";
import { plural } from "../ui/format.js";
import { impactOf } from "../ui/impact.js";
import { toast } from "../ui/toast.js";

/** @import { Page } from "../app/page.js" */

/** @typedef {NonNullable<Api.TopicTrim["before"]>} Starts */

const RANGES = Object.entries({ all: "All records", time: "Those before a time", offset: "Those before an offset" });

/**
 * @param {Page} page
 * @param {Api.Topic} topic
 */
export function trimButton(page, topic) {
  return html`<button type="button" class="button destructive" @click=${() => choose(page, topic)}>
    Empty or trim
  </button>`;
}

/**
 * @param {Page} page
 * @param {Api.Topic} topic
 */
async function choose(page, topic) {
  /** @type {Starts} */
  let before = [];
  let canceled = false;
  await openDialog({
    title: `Empty or trim ${topic.name}`,
    submit: "Preview",
    body: (form) => fields(formText(form, "range"), topic.partitionCount),
    onSubmit: async (form) => (before = await dryRun(topic, form)),
    onClose: () => (canceled = before.length === 0),
  });
  if (canceled) return;
  await confirmAction({
    title: `Delete records of ${topic.name}?`,
    text: `This trims ${plural(before.length, "partition")}, and cannot be undone. Records written after this preview remain.`,
    submit: "Delete records",
    details: impactOf({ action: "trim-topic", name: topic.name, before }),
    typed: topic.name,
    action: async () => {
      await trim(topic, { before });
      toast(`Trimmed the topic ${topic.name}.`);
      // Unlike refresh(), this also reloads the list of records.
      page.setQuery({});
    },
  });
}

/**
 * @param {string} range
 * @param {number} partitionCount
 */
function fields(range, partitionCount) {
  const byOffset = range === "offset";
  const partition = html`<input
    name="partition"
    type="number"
    min="0"
    max=${partitionCount - 1}
    placeholder=${byOffset ? "" : "All"}
    ?required=${byOffset && partitionCount > 1}
  />`;
  return [
    field("Records to delete", select("range", RANGES)),
    range === "time"
      ? field("First time to keep", html`<input name="time" type="datetime-local" step="1" required />`)
      : nothing,
    byOffset
      ? field(
          "First offset to keep",
          html`<input name="offset" type="number" min="0" max=${Number.MAX_SAFE_INTEGER} required />`,
        )
      : nothing,
    field("Partition", partition),
  ];
}

/**
 * @param {Api.Topic} topic
 * @param {FormData} form
 */
async function dryRun(topic, form) {
  const only = formText(form, "partition");
  const position = {
    all: { all: true },
    time: { beforeMillis: Date.parse(formText(form, "time")) },
    offset: { before: [{ partition: Number(only), offset: Number(form.get("offset")) }] },
  }[formText(form, "range")];
  const { partitions } = await trim(topic, { ...position, dryRun: true });
  const before = partitions
    .filter((each) => (only === "" || each.partition === Number(only)) && each.startOffset > each.previousStartOffset)
    .map(({ partition, startOffset }) => ({ partition, offset: startOffset }));
  if (before.length === 0) throw new Error("there are no such records to delete");
  return before;
}

/**
 * @param {Api.Topic} topic
 * @param {Api.TopicTrim} json
 * @returns {Promise<Api.TopicTrimmed>}
 */
function trim({ name, id }, json) {
  return request("POST", path`/topics/${name}/trim`, { query: { id }, json, readOnly: json.dryRun });
}
