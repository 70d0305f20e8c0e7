// Converts the fields of the reset dialog to a request.

const PARTITIONS_MAX = 20_000;

/**
 * Throws an error that names the field at fault.
 * @param {(name: string) => string} field returns the text of a field
 * @returns {Api.Reset}
 */
export function resetRequest(field) {
  const [topic, partitions] = [field("topic"), field("partitions")];
  if (topic === "") return target(field);
  return {
    ...target(field),
    topics: [partitions === "" ? { topic } : { topic, partitions: parsePartitions(partitions) }],
  };
}

/**
 * @param {(name: string) => string} field
 * @returns {Api.Reset}
 */
function target(field) {
  const to = /** @type {Api.Reset["to"]} */ (field("to"));
  const value = field("value");
  switch (to) {
    case "start":
    case "end":
      return { to };
    case "time":
      if (Number.isNaN(Date.parse(value))) throw new Error("enter a date and a time");
      return { to, timeMillis: Date.parse(value) };
    case "offset":
      return { to, offset: integer(value, /^\d+$/, "enter an offset, such as 120") };
    case "shift":
      return { to, shiftBy: integer(value, /^[-+]?\d+$/, "enter a number of records, such as -100") };
    case "history":
      return {
        to,
        historyId: integer(value.replace(/^#/, ""), /^\d+$/, "enter the number of a history entry, such as 17"),
      };
    case "bookmark":
      if (value === "") throw new Error("choose a bookmark; the Offset history tab creates them");
      return { to, bookmark: value };
  }
}

/**
 * @param {string} text
 * @param {RegExp} pattern
 * @param {string} message
 */
function integer(text, pattern, message) {
  if (!pattern.test(text) || !Number.isSafeInteger(Number(text))) throw new Error(message);
  return Number(text);
}

/** @param {string} text such as "0, 4-7" */
function parsePartitions(text) {
  /** @type {Set<number>} */
  const partitions = new Set();
  for (const part of text.split(",")) {
    const [, first, last = first] = /^\s*(\d{1,9})\s*(?:-\s*(\d{1,9})\s*)?$/.exec(part) ?? [];
    if (first === undefined || Number(last) < Number(first)) {
      throw new Error("enter the partitions as numbers and ranges, such as 0,4-7");
    }
    for (let partition = Number(first); partition <= Number(last); partition++) {
      if (partitions.add(partition).size > PARTITIONS_MAX) throw new Error("select at most 20,000 partitions");
    }
  }
  return [...partitions];
}
