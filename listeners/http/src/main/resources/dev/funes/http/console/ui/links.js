import { href, path } from "../app/location.js";
import { html } from "../lib.js";

/** @param {string} name */
export const topicHref = (name) => href(path`/topics/${name}`);

/** @param {string} name */
export const groupHref = (name) => href(path`/groups/${name}`);

/** @param {string} name */
export const topicLink = (name) => html`<a class="name" href=${topicHref(name)} title=${name}>${name}</a>`;

/** @param {string} name */
export const groupLink = (name) => html`<a class="name" href=${groupHref(name)} title=${name}>${name}</a>`;

/** @param {string} name */
export const queueHref = (name) => href(path`/queues/${name}`);

/** @param {string} name */
export const queueLink = (name) => html`<a class="name" href=${queueHref(name)} title=${name}>${name}</a>`;

/** @param {number} id */
export const nodeLink = (id) => html`<a class="name" href=${href(path`/nodes/${id}`)}>Node ${id}</a>`;
