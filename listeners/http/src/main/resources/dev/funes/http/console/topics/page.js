import { html } from "../lib.js";
import records from "../records/page.js";
import { pageHeader, tabs } from "../ui/layout.js";
import { topicHref } from "../ui/links.js";

/** @type {import("../app/page.js").PageFunction} */
export default function topicPage(page) {
  const items = [{ path: "records", label: "Records", start: records }];
  return () =>
    html`${pageHeader({ title: page.name, parent: { label: "Topics", href: "#/topics" } })}
    ${tabs(page, topicHref(page.name), items)} ${page.tabContent(items)}`;
}
