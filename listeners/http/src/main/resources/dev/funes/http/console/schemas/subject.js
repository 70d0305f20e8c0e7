// A subject with one of its versions. The address holds `version`, and `compare` for the difference from another one.
import { get } from "../app/api.js";
import { path } from "../app/location.js";
import { html, nothing } from "../lib.js";
import { visible } from "../records/content.js";
import { copyButton } from "../ui/copy.js";
import { options } from "../ui/dialog.js";
import { count } from "../ui/format.js";
import { badge, card, facts, pageHeader } from "../ui/layout.js";
import { show } from "../ui/states.js";
import { subjectActions } from "./actions.js";
import { TYPES, subjectLink, topicLinks } from "./common.js";
import { difference, schemaText } from "./text.js";

/** @import { Page } from "../app/page.js" */

/** @typedef {{key: string, schema: Api.SubjectSchema, view: unknown}} Shown */
/** @typedef {{subject: Api.Subject, shown: Shown}} Loaded */

/** @type {import("../app/page.js").PageFunction} */
export default function subjectPage(page) {
  const loaded = pollSubject(page, () => page.name);
  return () =>
    html`${pageHeader({
      title: page.name,
      parent: { label: "Schemas", href: "#/schemas" },
      badges: loaded.data ? badge(TYPES[loaded.data.subject.type]) : nothing,
      actions: loaded.data ? subjectActions(page, loaded.data) : nothing,
    })}
    ${show(loaded, (data) => (data ? html`${summary(data.subject)} ${versionCard(page, data)}` : nothing))}`;
}

/**
 * Loads a subject, and the versions that the address selects whenever they change.
 * @param {Page} page
 * @param {() => string | undefined} nameOf
 * @returns {import("../app/poll.js").Poll<Loaded | null>}
 */
export function pollSubject(page, nameOf) {
  /** @type {Shown | undefined} */
  let shown;
  return page.poll(async (signal) => {
    const name = nameOf();
    if (name === undefined) return null;
    /** @type {Api.Subject} */
    const subject = await get(path`/subjects/${name}`, {}, signal);
    const versions = [page.query.get("version") ?? subject.latest.version, ...page.query.getAll("compare")];
    const key = JSON.stringify([name, versions, subject.versions]);
    if (shown?.key !== key) {
      /** @type {Api.SubjectSchema[]} */
      const [schema, other] = await Promise.all(
        versions.map((version) => get(path`/subjects/${name}/versions/${version}`, {}, signal)),
      );
      shown = { key, schema, view: other ? difference(other, schema) : schemaText(schema) };
    }
    return { subject, shown };
  });
}

/** @param {Api.Subject} subject */
function summary({ compatibility, versionCount, topics }) {
  return card(
    { title: "Subject" },
    html`<div class="padded">
      ${facts([
        ["Compatibility", compatibility],
        ["Versions", count(versionCount)],
        ["Topics", topicLinks(topics, 50)],
      ])}
    </div>`,
  );
}

/**
 * @param {Page} page
 * @param {Loaded} loaded
 */
export function versionCard(page, { subject, shown: { schema, view } }) {
  const current = String(schema.version);
  const compared = page.query.get("compare") ?? "";
  const numbers = subject.versions.map(({ version }) => String(version)).reverse();
  /** @param {{target: HTMLSelectElement}} event */
  const selected = ({ target: { value } }) =>
    page.setQuery({ version: value, compare: value === compared ? null : compared });
  /** @param {{target: HTMLSelectElement}} event */
  const compare = ({ target }) => page.setQuery({ compare: target.value });
  const others = numbers.filter((number) => number !== current);
  const actions = html`<select aria-label="Version" @change=${selected}>
      ${options(
        numbers.map((number) => [number, `Version ${number}`]),
        current,
      )}
    </select>
    <select aria-label="Compare with" ?hidden=${others.length === 0} @change=${compare}>
      ${options([["", "Whole schema"]], compared)}
      ${options(
        others.map((number) => [number, `Difference from version ${number}`]),
        compared,
      )}
    </select>
    ${copyButton("Copy the schema", () => schema.schema)}`;
  const references = schema.references.map(
    ({ name, subject: target, version }) =>
      html`<p>Refers to <code>${visible(name)}</code> in version ${version} of ${subjectLink(target, version)}</p>`,
  );
  return card(
    { title: "Schema", note: `${TYPES[schema.type]}, id ${schema.id}`, actions },
    html`<div class="padded stack">${references} ${view}</div>`,
  );
}
