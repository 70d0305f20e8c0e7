// The client of /api/v1.
import { stringifyExact } from "./exact-json.js";
import { withQuery } from "./location.js";
import { redraw } from "./redraw.js";

/** @import { Query } from "./location.js" */

/**
 * @typedef {object} Dialect
 * @property {keyof typeof ROOTS} [api] RabbitMQ's management API or the schema registry's, instead of /api/v1
 * @property {(text: string) => unknown} [parse] reads a successful response, instead of JSON.parse
 */

const ROOTS = { management: "/api", registry: "" };
const READ_TIMEOUT_MILLIS = 15_000;

/** A problem document, or a failure to reach the node, which has the status 0. */
export class ApiError extends Error {
  /**
   * @param {number} status
   * @param {Record<string, unknown>} problem
   */
  constructor(status, problem) {
    super(
      String(problem["detail"] ?? problem["reason"] ?? problem["title"] ?? `the node responded with status ${status}`),
    );
    this.status = status;
    this.code = String(problem["code"] ?? "");
    this.problem = problem;
  }

  /** Whether the same request may succeed later. */
  get transient() {
    return this.status === 0 || this.status === 429 || this.status >= 500;
  }
}

/** The state of the connection to the node that served the console. */
export const connection = { lost: false, lastResponseMillis: 0, onUnauthenticated: () => {} };

/**
 * @param {string} target a path below /api/v1
 * @param {Query} [query]
 */
export function apiUrl(target, query) {
  return withQuery(`/api/v1${target}`, query);
}

/**
 * @param {string} target
 * @param {Query} [query]
 * @param {AbortSignal} [signal]
 * @param {Dialect} [dialect]
 * @returns {Promise<any>} the JSON of the response
 */
export function get(target, query = {}, signal, dialect) {
  const timeout = AbortSignal.timeout(READ_TIMEOUT_MILLIS);
  return request("GET", target, { ...dialect, query, signal: signal ? AbortSignal.any([signal, timeout]) : timeout });
}

/**
 * Sends `json` as JSON, or `body` as it is with `contentType`. Rejects with an ApiError unless it is aborted.
 * @param {"GET" | "POST" | "PUT" | "PATCH" | "DELETE"} method
 * @param {string} target
 * @param {{query?: Query, json?: unknown, body?: BodyInit, contentType?: string, signal?: AbortSignal, readOnly?: boolean} & Dialect} [options]
 * @returns {Promise<any>} the JSON of the response, or null if it has none
 */
export async function request(
  method,
  target,
  { query, json, body, contentType, signal, readOnly, api, parse = JSON.parse } = {},
) {
  // A browser would resolve these segments, and request another path.
  if (target.split("/").some((segment) => segment === "." || segment === "..")) {
    throw new ApiError(400, { detail: 'the console cannot use the names "." and ".."' });
  }
  const headers = new Headers({ Accept: "application/json" });
  if (json !== undefined || contentType) headers.set("Content-Type", contentType ?? "application/json");
  const content = json === undefined ? (body ?? null) : stringifyExact(json);
  let response, text;
  try {
    const url = api ? withQuery(ROOTS[api] + target, query) : apiUrl(target, query);
    response = await fetch(url, { method, headers, body: content, signal: signal ?? null });
    text = await response.text();
  } catch (error) {
    if (error instanceof DOMException && error.name === "AbortError") throw error;
    setLost(true);
    const outcome = method === "GET" || readOnly ? "" : "; the change may or may not have been made";
    throw new ApiError(0, { detail: `cannot reach this node${outcome}` });
  }
  setLost(false);
  const isJson = text && response.headers.get("Content-Type")?.includes("json");
  if (response.ok) return isJson ? parse(text) : null;
  // The management API also reports a denial as 401.
  const isDenial = response.status === 401 && api === "management" && (await isLoggedIn());
  if (response.status === 401 && target !== "/session" && !isDenial) connection.onUnauthenticated();
  throw new ApiError(isDenial ? 403 : response.status, isJson ? JSON.parse(text) : {});
}

async function isLoggedIn() {
  /** @type {Api.Session} */
  const { securityEnabled, principal } = await get("/session");
  return !securityEnabled || principal !== null;
}

/** @param {boolean} lost */
function setLost(lost) {
  if (!lost) connection.lastResponseMillis = Date.now();
  if (connection.lost !== lost) redraw();
  connection.lost = lost;
}

/**
 * Converts anything that was thrown to an ApiError.
 * @param {unknown} error
 */
export function asApiError(error) {
  if (error instanceof ApiError) return error;
  return new ApiError(400, { detail: error instanceof Error ? error.message : String(error) });
}
