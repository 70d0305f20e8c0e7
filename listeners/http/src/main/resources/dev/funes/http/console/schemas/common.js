import { href, path } from "../app/location.js";
import { html } from "../lib.js";
import { visible } from "../records/content.js";
import { topicLink } from "../ui/links.js";

export const TYPES = { avro: "Avro", protobuf: "Protobuf", json: "JSON Schema", xsd: "XSD" };

/**
 * @param {string} name
 * @param {number} [version]
 */
export function subjectLink(name, version) {
  return html`<a class="name" href=${href(path`/schemas/${name}`, { version })} title=${name}>${visible(name)}</a>`;
}

/**
 * @param {string[]} topics
 * @param {number} shownMax
 */
export function topicLinks(topics, shownMax) {
  if (topics.length === 0) return html`<span class="muted">none</span>`;
  const links = topics.slice(0, shownMax).map((topic, i) => [i > 0 ? ", " : "", topicLink(topic)]);
  return [links, topics.length > shownMax ? ` and ${topics.length - shownMax} more` : ""];
}
