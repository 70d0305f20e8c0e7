import { get, request } from "../app/api.js";
import { href, navigate, path } from "../app/location.js";
import { html, nothing } from "../lib.js";
import { codeInput, field, formText, openDialog } from "../ui/dialog.js";
import { count, plural } from "../ui/format.js";
import { icon } from "../ui/icons.js";
import { ListState } from "../ui/list.js";
import { empty, show } from "../ui/states.js";
import { table } from "../ui/table.js";
import { toast } from "../ui/toast.js";
import { accessHeader } from "./header.js";

/** @type {import("../app/page.js").PageFunction} */
export default function roleList(page) {
  const list = new ListState(page);
  /** @type {import("../app/poll.js").Poll<Api.RoleList>} */
  const listed = page.poll((signal) =>
    get("/roles", { search: list.search, offset: list.offset, limit: list.limit }, signal),
  );

  /** @param {Api.RoleList} data */
  function content({ total, roles }) {
    if (total > 0) return html`${roleTable(roles)} ${list.pager(total)}`;
    if (list.search) return empty({ icon: "search", title: `No role matches “${list.search}”` });
    return empty({
      icon: "lock",
      title: "No roles",
      text: "A role gives the same rules to users and to the groups of tokens.",
    });
  }

  const create = html`<button type="button" class="button primary" @click=${createRole}>
    ${icon("plus")}Create role
  </button>`;
  return () =>
    html`${accessHeader("Roles", create)}
      <section class="card">
        <div class="toolbar">
          ${list.searchBox("Search roles and members")}
          <span class="muted">${listed.data ? plural(listed.data.total, "role") : nothing}</span>
        </div>
        ${show(listed, content)}
      </section>`;
}

/** @param {Api.RoleSummary[]} rows */
function roleTable(rows) {
  return table({
    label: "Roles",
    rows,
    key: (role) => role.name,
    columns: [
      {
        title: "Role",
        cell: ({ name }) => html`<a class="name" href=${href(path`/roles/${name}`)} title=${name}>${name}</a>`,
      },
      { title: "Members", numeric: true, cell: (role) => count(role.memberCount) },
      { title: "Rules", numeric: true, cell: (role) => count(role.ruleCount) },
    ],
  });
}

function createRole() {
  void openDialog({
    title: "Create a role",
    submit: "Create",
    body: () => field("Name", codeInput("name"), "Letters, digits, dots, underscores and hyphens."),
    onSubmit: async (form) => {
      const name = formText(form, "name");
      await request("POST", "/roles", { json: { name } });
      toast(`Created the role ${name}.`);
      navigate(path`/roles/${name}`);
    },
  });
}
