// Replaces the numbers of Avro's dates and times in a decoded value with ISO 8601 strings.
import { visitValues } from "./fields.js";

/**
 * @typedef {object} Branch One of the types that a value can have.
 * @property {string} type
 * @property {string} [logicalType]
 * @property {Map<string, Branch[]>} [fields]
 * @property {Branch[]} [elements] of an array or a map
 */

const PRIMITIVES = ["null", "boolean", "int", "long", "float", "double", "bytes", "string"];
const NUMBERS = ["int", "long", "float", "double"];
const DAY_SECONDS = 86_400;

/** @type {Record<string, number>} */
const FRACTION_DIGITS = { millis: 3, micros: 6, nanos: 9 };

export class AvroDates {
  /** @type {Map<string, Branch>} */
  #named = new Map();
  /** @type {Branch[]} */
  #root = [];

  /** @param {unknown[]} schemas the schema of the values, after those that it refers to */
  constructor(schemas) {
    for (const schema of schemas) this.#root = this.#resolve(schema, "");
  }

  /**
   * @param {string} json
   * @param {boolean} isPrefix
   */
  apply(json, isPrefix) {
    let result = "";
    let copied = 0;
    visitValues(json, isPrefix, (path, start, end) => {
      const word = json.slice(start, end);
      const date = /^-?\d{1,19}$/.test(word) && isoText(this.#numberAt(path), BigInt(word));
      if (!date) return;
      result += `${json.slice(copied, start)}"${date}"`;
      copied = end;
    });
    return result + json.slice(copied);
  }

  /**
   * Returns a type such as "int date". A decoded union does not name its branch, so all that fit have to agree.
   * @param {import("./fields.js").Path} path
   */
  #numberAt(path) {
    let branches = this.#root;
    for (const step of path) {
      const container = typeof step === "number" ? "array" : "map";
      const next = branches.flatMap(
        (each) => (each.type === container ? each.elements : each.fields?.get(String(step))) ?? [],
      );
      branches = [...new Set(next)];
    }
    const types = branches
      .filter(({ type, logicalType }) => NUMBERS.includes(type) || logicalType === "decimal")
      .map(({ type, logicalType }) => `${type} ${logicalType}`);
    return new Set(types).size === 1 ? types[0] : "";
  }

  /**
   * @param {any} schema
   * @param {string} namespace
   * @returns {Branch[]}
   */
  #resolve(schema, namespace) {
    if (Array.isArray(schema)) return schema.flatMap((each) => this.#resolve(each, namespace));
    const { type, logicalType, items, values } =
      typeof schema === "string" ? /** @type {any} */ ({ type: schema }) : schema;
    if (PRIMITIVES.includes(type)) return [{ type, logicalType }];
    if (type === "array" || type === "map") return [{ type, elements: this.#resolve(items ?? values, namespace) }];
    if (["record", "error", "enum", "fixed"].includes(type)) return [this.#define(schema, namespace)];
    const name = fullName(type, namespace);
    return [this.#named.get(name) ?? this.#named.get(type) ?? this.#declare(name)];
  }

  /**
   * @param {any} schema
   * @param {string} enclosing
   */
  #define({ type, logicalType, name, namespace, fields = [] }, enclosing) {
    const full = fullName(name, namespace ?? enclosing);
    const inner = full.split(".").slice(0, -1).join(".");
    const branch = Object.assign(this.#named.get(full) ?? this.#declare(full), { type, logicalType });
    branch.fields = new Map();
    for (const field of fields) branch.fields.set(field.name, this.#resolve(field.type, inner));
    return branch;
  }

  /**
   * A name can be used before it is defined.
   * @param {string} name
   * @returns {Branch}
   */
  #declare(name) {
    const branch = { type: "" };
    this.#named.set(name, branch);
    return branch;
  }
}

/** @type {(name: string, namespace: string) => string} */
const fullName = (name, namespace) => (name.includes(".") || !namespace ? name : `${namespace}.${name}`);

/**
 * Returns null for another type, and for a value out of range.
 * @param {string} type
 * @param {bigint} value
 */
function isoText(type, value) {
  if (type === "int date") return isoSeconds(Number(value) * DAY_SECONDS)?.split("T")[0] ?? null;
  const isTime = type === "int time-millis" || type === "long time-micros";
  if (!isTime && !/^long (local-)?timestamp-(millis|micros|nanos)$/.test(type)) return null;
  const digits = FRACTION_DIGITS[type.slice(type.lastIndexOf("-") + 1)];
  const unit = 10n ** BigInt(digits);
  const fraction = ((value % unit) + unit) % unit;
  const seconds = Number((value - fraction) / unit);
  const whole = isoSeconds(seconds);
  if (!whole || (isTime && (seconds < 0 || seconds >= DAY_SECONDS))) return null;
  const text = `${whole}.${String(fraction).padStart(digits, "0")}`;
  if (isTime) return text.split("T")[1];
  return type.includes("local") ? text : `${text}Z`;
}

/** @param {number} seconds since the epoch */
function isoSeconds(seconds) {
  const date = new Date(seconds * 1000);
  return Number.isNaN(date.getTime()) ? null : date.toISOString().split(".")[0];
}
