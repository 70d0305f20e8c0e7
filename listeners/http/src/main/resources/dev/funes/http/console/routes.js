/** @import { Route } from "./app/router.js" */
/** @import { IconName } from "./ui/icons.js" */

/** @type {{label: string, path: string, icon: IconName, sections: string[]}[]} */
export const navigation = [
  { label: "Overview", path: "/", icon: "overview", sections: ["", "nodes"] },
  { label: "Topics", path: "/topics", icon: "topic", sections: ["topics"] },
  { label: "Groups", path: "/groups", icon: "group", sections: ["groups"] },
  { label: "Queues", path: "/queues", icon: "queue", sections: ["queues"] },
  {
    label: "Exchanges",
    path: "/exchanges",
    icon: "exchange",
    sections: ["exchanges", "policies", "vhosts", "definitions"],
  },
  { label: "Schemas", path: "/schemas", icon: "schema", sections: ["schemas"] },
  { label: "Transactions", path: "/transactions", icon: "transaction", sections: ["transactions"] },
  { label: "Connections", path: "/connections", icon: "connection", sections: ["connections"] },
  { label: "Access", path: "/users", icon: "lock", sections: ["users", "roles", "rules", "quotas"] },
  { label: "Mirrors", path: "/mirrors", icon: "copy", sections: ["mirrors"] },
];

/** @type {Route[]} */
export const routes = [
  { path: "/", load: () => import("./cluster/overview.js") },
  { path: "/nodes/:name", load: () => import("./cluster/node.js") },
  { path: "/topics", load: () => import("./topics/list.js") },
  { path: "/topics/:name", tabs: true, load: () => import("./topics/page.js") },
  { path: "/groups", load: () => import("./groups/list.js") },
  { path: "/groups/:name", tabs: true, load: () => import("./groups/page.js") },
  { path: "/queues", load: () => import("./queues/list.js") },
  { path: "/queues/:name", tabs: true, load: () => import("./queues/page.js") },
  { path: "/exchanges", load: () => import("./exchanges/list.js") },
  { path: "/exchanges/:name", load: () => import("./exchanges/page.js") },
  { path: "/policies", load: () => import("./vhosts/policies.js") },
  { path: "/vhosts", load: () => import("./vhosts/list.js") },
  { path: "/definitions", load: () => import("./vhosts/definitions.js") },
  { path: "/schemas", load: () => import("./schemas/list.js") },
  { path: "/schemas/:name", load: () => import("./schemas/subject.js") },
  { path: "/transactions", load: () => import("./transactions/list.js") },
  { path: "/connections", load: () => import("./connections/list.js") },
  { path: "/users", load: () => import("./access/users.js") },
  { path: "/roles", load: () => import("./access/roles.js") },
  { path: "/roles/:name", load: () => import("./access/role.js") },
  { path: "/rules", load: () => import("./access/rules.js") },
  { path: "/quotas", load: () => import("./access/quotas.js") },
  { path: "/mirrors", load: () => import("./mirrors/list.js") },
];
