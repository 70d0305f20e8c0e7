// The dialog that registers a schema, after a check that lists every breaking change.
import { request } from "../app/api.js";
import { navigate, path } from "../app/location.js";
import { redraw } from "../app/redraw.js";
import { html, nothing, repeat } from "../lib.js";
import { visible } from "../records/content.js";
import { field, formText, openDialog, options } from "../ui/dialog.js";
import { icon } from "../ui/icons.js";
import { notice } from "../ui/states.js";
import { toast } from "../ui/toast.js";
import { TYPES } from "./common.js";
import { indented } from "./text.js";

/**
 * @param {string} [subject] the dialog asks for one if it is absent
 * @param {Api.SubjectSchema} [base] the version to start from
 */
export function registerSchema(subject, base) {
  const text = base ? indented(base) : "";
  /** @type {Set<Partial<Api.SchemaReference>>} */
  const references = new Set(base?.references);
  /** @type {Api.SubjectCheck | undefined} */
  let check;

  /** @param {FormData} form */
  async function onSubmit(form) {
    const name = subject ?? formText(form, "subject");
    if (!name) throw new Error("the subject is required");
    const json = { type: formText(form, "type"), schema: formText(form, "schema"), references: referencesOf(form) };
    check = undefined;
    check = await request("POST", path`/subjects/${name}/check`, { json });
    if (check?.problems.length) throw new Error("the schema is incompatible, and was not registered");
    /** @type {Api.SubjectRegistration} */
    const { version, created } = await request("POST", path`/subjects/${name}/versions`, { json });
    toast(created ? `Registered version ${version}.` : `Version ${version} already has this schema.`);
    navigate(path`/schemas/${name}`, { version });
  }

  const body = () =>
    html`${check?.problems.length ? problemList(check) : nothing}
      <div class="fields">
        ${subject ? nothing : field("Subject", html`<input name="subject" required spellcheck="false" autocapitalize="off" />`)}
        ${field(
          "Type",
          html`<select name="type">
            ${options(Object.entries(TYPES), base?.type ?? "avro")}
          </select>`,
        )}
      </div>
      ${field("Definition", html`<textarea name="schema" class="mono" rows="14" required spellcheck="false" .value=${text}></textarea>`)}
      ${referenceRows(references)}`;
  void openDialog({
    title: subject ? "Register a new version" : "Register a schema",
    submit: "Register",
    wide: true,
    body,
    onSubmit,
  });
}

/** @param {Api.SubjectCheck} check */
function problemList({ compatibility, problems }) {
  return notice(
    "problem",
    html`<p>These changes break ${compatibility} compatibility:</p>
      <ul>
        ${problems.map((problem) => html`<li>${visible(problem)}</li>`)}
      </ul>`,
  );
}

/** @param {Set<Partial<Api.SchemaReference>>} references the initial values of the rows */
function referenceRows(references) {
  const add = () => {
    references.add({});
    redraw();
  };
  /** @param {Partial<Api.SchemaReference>} reference */
  function row(reference) {
    const remove = () => {
      references.delete(reference);
      redraw();
    };
    return html`<div class="schema-reference">
      ${field("Referenced name", html`<input name="referenceName" required value=${reference.name ?? ""} />`)}
      ${field("In subject", html`<input name="referenceSubject" required value=${reference.subject ?? ""} />`)}
      ${field("At version", html`<input name="referenceVersion" type="number" min="1" placeholder="latest" value=${reference.version ?? ""} />`)}
      <button type="button" class="button quiet" aria-label="Remove reference" @click=${remove}>
        ${icon("trash")}
      </button>
    </div>`;
  }
  return html`${repeat(references, (reference) => reference, row)}
    <div><button type="button" class="button small" @click=${add}>Add reference</button></div>`;
}

/** @param {FormData} form */
function referencesOf(form) {
  const [names, subjects, versions] = ["Name", "Subject", "Version"].map((part) =>
    form.getAll(`reference${part}`).map((value) => String(value).trim()),
  );
  return names.map((name, i) => ({ name, subject: subjects[i], version: Number(versions[i]) }));
}
