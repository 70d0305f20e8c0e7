// The Schema tab of a topic.
import { request } from "../app/api.js";
import { path } from "../app/location.js";
import { html, nothing } from "../lib.js";
import { field, formText, openDialog, options } from "../ui/dialog.js";
import { card, facts } from "../ui/layout.js";
import { empty, show } from "../ui/states.js";
import { toast } from "../ui/toast.js";
import { subjectLink } from "./common.js";
import { pollSubject, versionCard } from "./subject.js";

/** @import { Page } from "../app/page.js" */

const MODES = {
  framed: "Framed: a value starts with the id of any version",
  plain: "Plain: a value matches the latest version",
};

/**
 * @param {Page} page
 * @param {import("../app/poll.js").Poll<Api.Topic>} topic
 */
export function schemaTab(page, topic) {
  let name = topic.data?.schema?.subject;
  const loaded = pollSubject(page, () => name);

  /** @param {Api.Topic} data */
  function content({ schema }) {
    if (name !== schema?.subject) {
      name = schema?.subject;
      loaded.data = undefined;
      void loaded.refresh();
    }
    const actions = html`<button type="button" class="button small" @click=${() => edit(page, schema)}>
      ${schema ? "Change schema" : "Set schema"}
    </button>`;
    const header = { title: "Validation", actions };
    if (!schema)
      return card(header, empty({ icon: "schema", title: "No schema", text: "The topic accepts any value." }));
    const settings = facts([
      ["Subject", subjectLink(schema.subject)],
      ["Mode", MODES[schema.mode]],
    ]);
    return html`${card(header, html`<div class="padded">${settings}</div>`)}
    ${show(loaded, (data) => (data ? versionCard(page, data) : nothing))}`;
  }

  return () => show(topic, (data) => [namedSubjects(data), content(data)]);
}

/** @param {Api.Topic} topic */
function namedSubjects({ keySubject, valueSubject }) {
  if (!keySubject && !valueSubject) return nothing;
  const link = (/** @type {string | null | undefined} */ name) => (name ? subjectLink(name) : "none");
  const subjects = facts([
    ["Keys", link(keySubject)],
    ["Values", link(valueSubject)],
  ]);
  return card(
    { title: "Subjects named after the topic", note: "They encode and decode, but do not validate" },
    html`<div class="padded">${subjects}</div>`,
  );
}

/**
 * @param {Page} page
 * @param {Api.TopicSchema | null} schema
 */
function edit(page, schema) {
  const subjectInput = html`<input name="subject" value=${schema?.subject ?? ""} spellcheck="false" />`;
  const modeInput = html`<select name="mode">
    ${options([["", "The default for the subject's type"], ...Object.entries(MODES)], schema?.mode ?? "")}
  </select>`;
  void openDialog({
    title: `Change the schema of ${page.name}`,
    submit: "Save",
    body: () =>
      html`${field("Subject", subjectInput, "Leave it empty to accept any value. Stored records are not checked.")}
      ${field("Mode", modeInput)}`,
    onSubmit: async (form) => {
      const subject = formText(form, "subject") || null;
      const configs = { "schema.subject": subject, "schema.mode": (subject && formText(form, "mode")) || null };
      await request("PATCH", path`/topics/${page.name}`, { json: { configs } });
      page.setQuery({ version: null, compare: null });
      await page.refresh();
      toast(subject ? "The topic now validates its values." : "The topic now accepts any value.");
    },
  });
}
