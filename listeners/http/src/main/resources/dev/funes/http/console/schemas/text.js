// Shows a schema, or its difference from another one, always as text.
import { html, nothing } from "../lib.js";
import { formatted, visible } from "../records/content.js";
import { formatJson } from "../records/format/json.js";
import { count, plural } from "../ui/format.js";
import { diff } from "./diff.js";

/** @import { Line } from "./diff.js" */

const CONTEXT_LINES = 8;
const LINES_MAX = 5000;

/** @param {Api.SubjectSchema} schema */
export function schemaText(schema) {
  const text = formatted(source(schema), isJson(schema) ? "JSON" : "Text", false);
  return html`<pre class="record-value schema-text" tabindex="0">${text}</pre>`;
}

/**
 * @param {Api.SubjectSchema} before
 * @param {Api.SubjectSchema} after
 */
export function difference(before, after) {
  const all = diff(linesOf(before), linesOf(after));
  const total = (/** @type {Line["kind"]} */ kind) => all.filter((line) => line.kind === kind).length;
  const isShown = all.map((_, i) =>
    all.slice(Math.max(0, i - CONTEXT_LINES), i + CONTEXT_LINES + 1).some(({ kind }) => kind !== "same"),
  );
  const shown = all.flatMap((line, i) => (isShown[i] ? [line] : i === 0 || isShown[i - 1] ? [null] : []));
  return html`<p class="muted">${plural(total("added"), "line")} added, ${count(total("removed"))} removed</p>
    <pre class="record-value schema-text schema-diff" tabindex="0">${shown.slice(0, LINES_MAX).map(lineView)}</pre>
    ${shown.length > LINES_MAX ? html`<p class="muted">Showing the first ${count(LINES_MAX)} lines.</p>` : nothing}`;
}

/** @param {Line | null} line null for unchanged lines that are left out */
function lineView(line) {
  if (line === null) return html`<span class="muted">⋯</span>`;
  if (line.kind === "added") return html`<ins>${visible(line.text)}</ins>`;
  return line.kind === "removed" ? html`<del>${visible(line.text)}</del>` : html`<span>${visible(line.text)}</span>`;
}

/**
 * Indents JSON, because serializers register it on one line.
 * @param {Api.SubjectSchema} schema
 */
export function indented(schema) {
  const tokens = isJson(schema) ? formatJson(source(schema)) : null;
  return tokens ? tokens.map((token) => token.text).join("") : source(schema);
}

/**
 * References count as lines, because a version may change nothing else.
 * @param {Api.SubjectSchema} schema
 */
function linesOf(schema) {
  const references = schema.references.map(
    ({ name, subject, version }) => `(reference ${name}: version ${version} of ${subject})`,
  );
  return [...references, ...indented(schema).split("\n")];
}

/** @param {Api.SubjectSchema} schema */
const source = ({ schema }) => schema.replace(/\r\n?/g, "\n").trim();

/** @param {Api.SubjectSchema} schema */
const isJson = ({ type }) => type === "avro" || type === "json";
