import { get } from "../app/api.js";
import { html, nothing } from "../lib.js";
import { figure } from "../ui/cells.js";
import { command } from "../ui/copy.js";
import { plural } from "../ui/format.js";
import { icon } from "../ui/icons.js";
import { pageHeader } from "../ui/layout.js";
import { ListState } from "../ui/list.js";
import { empty, show } from "../ui/states.js";
import { table } from "../ui/table.js";
import { TYPES, subjectLink, topicLinks } from "./common.js";
import { registerSchema } from "./register.js";

/** @type {import("../ui/table.js").Column<Api.SubjectSummary>[]} */
const COLUMNS = [
  { title: "Subject", sort: "name", cell: ({ name }) => subjectLink(name) },
  { title: "Type", sort: "type", cell: ({ type }) => TYPES[type] },
  { title: "Compatibility", optional: true, cell: ({ compatibility }) => compatibility },
  { title: "Topics", optional: true, cell: ({ topics }) => topicLinks(topics, 2) },
  { title: "Versions", sort: "versionCount", numeric: true, cell: (row) => figure(row.versionCount) },
];

/** @type {import("../app/page.js").PageFunction} */
export default function subjectList(page) {
  const list = new ListState(page);
  /** @type {import("../app/poll.js").Poll<Api.SubjectList>} */
  const subjects = page.poll((signal) => get("/subjects", { search: list.search.trim(), ...list.query }, signal));

  /** @param {Api.SubjectList} data */
  function content({ total, subjects: rows }) {
    if (total > 0)
      return html`${table({ label: "Subjects", columns: COLUMNS, rows, key: (row) => row.name, list })}
      ${list.pager(total)}`;
    if (list.search) return empty({ icon: "search", title: `No subject matches “${list.search}”` });
    return empty({
      icon: "schema",
      title: "No subjects",
      text: `Give your serializer ${location.origin} as its registry URL, or register a schema from a terminal:`,
      content: command("funes schema register orders-value order.avsc"),
    });
  }

  const actions = html`<button type="button" class="button primary" @click=${() => registerSchema()}>
    ${icon("plus")}Register schema
  </button>`;
  return () =>
    html`${pageHeader({ title: "Schemas", actions })}
      <div class="card">
        <div class="toolbar">
          ${list.searchBox("Search subjects")}
          <span class="muted" role="status">${subjects.data ? plural(subjects.data.total, "subject") : nothing}</span>
        </div>
        ${show(subjects, content)}
      </div>`;
}
