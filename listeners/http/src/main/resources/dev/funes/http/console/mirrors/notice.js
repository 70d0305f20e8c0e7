import { get } from "../app/api.js";
import { html, nothing } from "../lib.js";
import { visible } from "../records/content.js";
import { notice } from "../ui/states.js";

/** @type {Record<Api.Mirror["state"], string>} */
const WARNINGS = {
  copying: "",
  stopped: "At least one partition cannot be copied.",
  inactive: "No copier has reported for over a minute.",
  fenced: "Its promotion has begun.",
};

/**
 * Says on the page of a topic that it is a mirror.
 * @type {import("../app/page.js").PageFunction}
 */
export function mirrorNotice(page) {
  /** @type {import("../app/poll.js").Poll<Api.MirrorList>} */
  const list = page.poll((signal) => get("/mirrors", { topic: page.name }, signal), 5000);
  return () => {
    const mirror = list.data?.mirrors[0];
    if (!mirror) return nothing;
    const warning = WARNINGS[mirror.state];
    return notice(
      warning ? "warning" : "info",
      html`This topic is a mirror of ${visible(mirror.source)}, and is read-only until it is promoted. ${warning}
        <a href="#/mirrors?search=${encodeURIComponent(mirror.topic)}">Show status</a>`,
    );
  };
}
