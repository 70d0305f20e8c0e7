// Reads and writes the address after "#", such as #/topics/orders/records?partition=2.

/** @typedef {Record<string, string | number | boolean | null | undefined | string[]>} Query */

/**
 * A template tag that percent-encodes each value as one path segment: path`/topics/${name}`.
 * @param {TemplateStringsArray} parts
 * @param {(string | number)[]} values
 */
export function path(parts, ...values) {
  return String.raw({ raw: parts }, ...values.map(encodeURIComponent));
}

/**
 * Appends a query to a path. Leaves out null, undefined and empty values.
 * @param {string} target
 * @param {Query} [query]
 */
export function withQuery(target, query = {}) {
  const pairs = Object.entries(query).flatMap(([name, values]) =>
    [values ?? ""]
      .flat()
      .filter((value) => value !== "")
      .map((value) => `${name}=${encodeURIComponent(value)}`),
  );
  return pairs.length > 0 ? `${target}?${pairs.join("&")}` : target;
}

/**
 * Returns the value of an href attribute that leads to a page.
 * @param {string} target
 * @param {Query} [query]
 */
export function href(target, query) {
  return `#${withQuery(target, query)}`;
}

/**
 * @param {string} target
 * @param {Query} [query]
 */
export function navigate(target, query) {
  location.hash = href(target, query);
}

/** Returns the current path, still encoded, its decoded segments and its query. */
export function currentLocation() {
  const [, target = "", query = ""] = /^#?([^?]*)\??(.*)$/.exec(location.hash) ?? [];
  return {
    path: target || "/",
    segments: target.split("/").filter(Boolean).map(decode),
    query: new URLSearchParams(query),
  };
}

/** @param {string} segment */
function decode(segment) {
  try {
    return decodeURIComponent(segment);
  } catch {
    return segment;
  }
}
