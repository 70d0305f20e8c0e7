// The dialogs that create, change and delete a virtual host.
import { get } from "../app/api.js";
import { path } from "../app/location.js";
import { html, nothing } from "../lib.js";
import { checkbox, codeInput, confirmAction, field, formText, openDialog, select } from "../ui/dialog.js";
import { count } from "../ui/format.js";
import { impactOf } from "../ui/impact.js";
import { toast } from "../ui/toast.js";
import { change, find, read, requireAbsent } from "./management.js";

/** @import { Page } from "../app/page.js" */

/**
 * @typedef {object} Host
 * @property {string} name
 * @property {string} description
 * @property {string[]} tags
 * @property {string} default_queue_type
 * @property {boolean} protected_from_deletion
 * @property {number} [messages]
 */

const QUEUE_TYPES = Object.entries({ classic: "Classic", quorum: "Quorum" });
const LISTED_MAX = 10_000;

/**
 * @param {Page} page
 * @param {Host} [host]
 */
export function editHost(page, host) {
  void openDialog({
    title: host ? `Edit ${host.name}` : "Create a virtual host",
    submit: "Save",
    body: () => [
      host ? nothing : field("Name", codeInput("name")),
      field("Description", html`<input name="description" value=${host?.description ?? ""} />`),
      field("Tags", codeInput("tags", host?.tags.join(", ")), "Separated by commas."),
      field("Default queue type", select("queueType", QUEUE_TYPES, host?.default_queue_type)),
      checkbox("protected", "Protect from deletion", host?.protected_from_deletion),
    ],
    canSubmit: (form) => host !== undefined || formText(form, "name") !== "",
    onSubmit: async (form) => {
      const name = host?.name ?? formText(form, "name");
      const target = path`/vhosts/${name}`;
      if (!host) await requireAbsent(target, `the virtual host ${name}`);
      await store(target, {
        description: formText(form, "description"),
        tags: formText(form, "tags")
          .split(/\s*,\s*/)
          .filter(Boolean),
        default_queue_type: formText(form, "queueType"),
        protected_from_deletion: form.has("protected"),
      });
      toast(`Saved the virtual host ${name}.`);
      await page.refresh();
    },
  });
}

/**
 * For a user who is no administrator, the API accepts a new virtual host without storing it.
 * @param {string} target
 * @param {Omit<Host, "name">} settings
 */
async function store(target, settings) {
  await change("PUT", target, settings);
  /** @type {Host | undefined} */
  const stored = await find(target);
  if (stored?.description !== settings.description || !settings.tags.every((tag) => stored.tags.includes(tag))) {
    throw new Error("nothing was saved: only an administrator may change virtual hosts");
  }
}

/**
 * @param {Page} page
 * @param {Host} host
 */
export function deleteHost(page, { name }) {
  void confirmAction({
    title: `Delete ${name}?`,
    text: "This closes the connections of the virtual host, and deletes its queues with their messages, its exchanges, policies, permissions, MQTT sessions and retained messages. It cannot be undone. The preview covers the queues and exchanges that you may describe.",
    submit: "Delete virtual host",
    details: impactOf(deletionsIn(name)),
    typed: name,
    action: async () => {
      await change("DELETE", path`/vhosts/${name}`);
      toast(`Deleted the virtual host ${name}.`);
      await page.refresh();
    },
  });
}

/**
 * @param {string} virtualHost
 * @returns {Promise<Api.ProposedChange[]>}
 */
async function deletionsIn(virtualHost) {
  const [queues, exchanges, managed] = await Promise.all([
    namesIn(virtualHost, "queues"),
    namesIn(virtualHost, "exchanges"),
    read(path`/queues/${virtualHost}`, { columns: "name,exclusive" }),
  ]);
  // An administrator's tag can show queues in the management API that the preview would miss.
  if (managed.filter((/** @type {{exclusive: boolean}} */ each) => !each.exclusive).length > queues.length) {
    throw new Error("you may not describe all of its queues");
  }
  return [
    ...queues.map((name) => /** @type {const} */ ({ action: "delete-queue", name })),
    ...exchanges.map((name) => /** @type {const} */ ({ action: "delete-exchange", name, virtualHost })),
  ];
}

/**
 * @param {string} virtualHost
 * @param {"queues" | "exchanges"} kind
 */
async function namesIn(virtualHost, kind) {
  /** @type {Api.QueueList & Api.ExchangeList} */
  const list = await get(`/${kind}`, { limit: LISTED_MAX });
  if (list.total > LISTED_MAX) throw new Error(`the cluster has more than ${count(LISTED_MAX)} ${kind}`);
  return list[kind].filter(({ vhost }) => vhost === virtualHost).map(({ name }) => name);
}
