// Requests to RabbitMQ's management API.
import { asApiError, get, request } from "../app/api.js";
import { parseExact } from "../app/exact-json.js";

/**
 * @param {string} target
 * @param {import("../app/location.js").Query} [query]
 * @param {AbortSignal} [signal]
 */
export const read = (target, query, signal) => get(target, query, signal, { api: "management", parse: parseExact });

/**
 * @param {"PUT" | "DELETE"} method
 * @param {string} target
 * @param {unknown} [json]
 */
export const change = (method, target, json) => request(method, target, { api: "management", json });

/**
 * Like read(), but returns undefined for what does not exist, or the user may not see.
 * @param {string} target
 */
export function find(target) {
  return read(target, { disable_stats: true }).catch((error) =>
    [403, 404].includes(asApiError(error).status) ? undefined : Promise.reject(error),
  );
}

/**
 * PUT also replaces, which a dialog that creates must not do.
 * @param {string} target
 * @param {string} subject names it in the error
 */
export async function requireAbsent(target, subject) {
  if (await find(target)) throw new Error(`${subject} already exists`);
}
