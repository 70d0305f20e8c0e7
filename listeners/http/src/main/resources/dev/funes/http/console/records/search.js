// The search box takes plain text or a filter expression.

const VARIABLE = "(?:topic|partition|offset|timestamp|(?:key|value)(?:_bytes)?|headers|(?:key_)?json|search_text)";
const START = String.raw`(?:^|[\s(!&|])`;

/** Each pattern is a use of a variable that is unlikely in the text of a record. */
const EXPRESSION = new RegExp(
  [
    String.raw`${START}(?:(?:key_)?json|headers)(?:\.[A-Za-z_]|\[)`,
    String.raw`${START}${VARIABLE}(?:\s*(?:[=!]=|[<>]|\.\w+\()|\s+(?:[-+*/%=]\s|in\s*\[))`,
    String.raw`\w\(${VARIABLE}[,)]`,
    String.raw`(?:[=!]=|\s[<>]=?|["']\sin)\s*${VARIABLE}\b`,
  ].join("|"),
);

/**
 * Guesses what the user meant. The results offer the other reading if this one fails.
 * @param {string} typed
 */
export function interpret(typed) {
  return EXPRESSION.test(typed) ? { filter: typed, search: "" } : { filter: "", search: typed };
}

/**
 * Returns the expression that the node evaluates.
 * @param {{filter: string, search: string}} selection
 */
export function filterOf({ filter, search }) {
  return search ? `search_text.contains(${JSON.stringify(search.toLowerCase())})` : filter;
}
