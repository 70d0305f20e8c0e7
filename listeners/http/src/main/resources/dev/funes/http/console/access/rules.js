// The access rules. The address holds `search`, and `principal` for the rules of one user.
import { get } from "../app/api.js";
import { html, nothing } from "../lib.js";
import { plural } from "../ui/format.js";
import { icon } from "../ui/icons.js";
import { ListState } from "../ui/list.js";
import { empty, show } from "../ui/states.js";
import { table } from "../ui/table.js";
import { accessHeader } from "./header.js";
import { RULE_COLUMNS, name, removeColumn } from "./rule-columns.js";
import { addRules, removeRule, testAccess } from "./rule-dialogs.js";

/** @type {import("../app/page.js").PageFunction} */
export default function ruleList(page) {
  const list = new ListState(page);
  const principal = () => page.query.get("principal") ?? "";
  /** @type {import("../app/poll.js").Poll<Api.AccessRuleList>} */
  const listed = page.poll((signal) =>
    get(
      "/access-rules",
      { principal: principal(), search: list.search, offset: list.offset, limit: list.limit },
      signal,
    ),
  );

  /** @param {Api.AccessRuleList} data */
  function content({ total, rules }) {
    if (total > 0) return html`${ruleTable(page, rules)} ${list.pager(total)}`;
    if (list.search || principal()) return empty({ icon: "search", title: "No rule matches" });
    return empty({
      icon: "lock",
      title: "No rules",
      text: "With security on, only super-users have access without a rule.",
    });
  }

  const actions = html`<button type="button" class="button" @click=${() => testAccess(page)}>Test access</button>
    <button type="button" class="button primary" @click=${() => addRules(page)}>${icon("plus")}Add rules</button>`;
  return () =>
    html`${accessHeader("Rules", actions)}
      <section class="card">
        <div class="toolbar">
          ${list.searchBox("Search principals and resources")}
          <span class="muted">${listed.data ? plural(listed.data.total, "rule") : nothing}</span>
          ${principal() ? html`<span>Only ${name(principal())}</span> <a href="#/rules">Show all</a>` : nothing}
        </div>
        ${show(listed, content)}
      </section>`;
}

/**
 * @param {import("../app/page.js").Page} page
 * @param {Api.AccessRule[]} rows
 */
function ruleTable(page, rows) {
  return table({
    label: "Rules",
    rows,
    key: (rule) => JSON.stringify(rule),
    columns: [
      { title: "Principal", cell: (rule) => name(rule.principal) },
      ...RULE_COLUMNS,
      removeColumn((rule) => removeRule(page, rule)),
    ],
  });
}
