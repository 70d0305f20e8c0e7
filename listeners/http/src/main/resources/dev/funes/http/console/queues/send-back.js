// Moves forwarded dead letters back to the queues in which they died.
import { request } from "../app/api.js";
import { path } from "../app/location.js";
import { html } from "../lib.js";
import { field, formText, openDialog } from "../ui/dialog.js";
import { plural } from "../ui/format.js";
import { toast } from "../ui/toast.js";

/** @param {import("../app/page.js").Page} page */
export function sendBack(page) {
  void openDialog({
    title: "Send dead letters back?",
    submit: "Send back",
    body: () =>
      html`<p>
          This moves the dead letters that wait in this queue back to the queues in which they died. Other messages
          stay. An interruption can repeat a message, but loses none.
        </p>
        ${field("Source queue", html`<input name="source" placeholder="all" spellcheck="false" autocapitalize="off" />`)}
        <label class="check"
          ><input type="checkbox" name="shared" />Allow a shared topic, whose other readers get them again</label
        >`,
    onSubmit: (form) =>
      send(page.name, { source: formText(form, "source"), allowSharedTopic: form.has("shared") }).finally(() =>
        page.refresh(),
      ),
  });
}

/**
 * @param {string} queue
 * @param {Api.SendBack} selection
 */
async function send(queue, selection) {
  let total = 0;
  let json = selection;
  for (;;) {
    /** @type {Api.SentBack} */
    const { redriven, endOffsets, problem } = await request("POST", path`/queues/${queue}/send-back`, { json });
    total += redriven;
    const done = `Sent back ${plural(total, "dead letter")}.`;
    if (problem) throw new Error(`${done} Others may remain: ${problem}`);
    if (!endOffsets) return toast(done);
    json = { ...selection, endOffsets };
  }
}
