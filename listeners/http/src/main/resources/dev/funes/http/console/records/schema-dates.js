// Loads and caches the schemas that say which numbers of a record are dates.
import { get } from "../app/api.js";
import { path } from "../app/location.js";
import { redraw } from "../app/redraw.js";
import { AvroDates } from "./format/avro-dates.js";

// More than the keys and values of one list can have, so that drawing it never evicts what it needs.
const CACHED_MAX = 256;
const REFERENCES_MAX = 100;
const RETRY_MILLIS = 60_000;

/** @typedef {{dates?: AvroDates | undefined, loaded: Promise<unknown>}} Entry */

/** @type {Map<number, Entry>} */
const cache = new Map();

/**
 * Starts to load a schema if necessary. `dates` stays undefined if it is not Avro, or cannot be loaded.
 * @param {number} id
 */
export function schemaDates(id) {
  const cached = cache.get(id);
  if (cached) return cached;
  /** @type {Entry} */
  const entry = {
    loaded: load(id)
      .then((dates) => (entry.dates = dates))
      .then(redraw, () => setTimeout(() => cache.delete(id), RETRY_MILLIS)),
  };
  if (cache.size >= CACHED_MAX) cache.delete([...cache.keys()][0]);
  cache.set(id, entry);
  return entry;
}

/** @param {number} id */
async function load(id) {
  const targets = new Set([path`/schemas/ids/${id}`]);
  const schemas = [];
  for (const target of targets) {
    const { schemaType = "AVRO", schema, references = [] } = await get(target, {}, undefined, { api: "registry" });
    if (schemaType !== "AVRO" || schemas.length > REFERENCES_MAX) return undefined;
    schemas.unshift(JSON.parse(schema));
    for (const { subject, version } of references) targets.add(path`/subjects/${subject}/versions/${version}`);
  }
  return new AvroDates(schemas);
}
