// Paths are relative to the root of the repository, where "npm run lint" runs ESLint.
import js from "@eslint/js";
import globals from "globals";

const message = "Names and record contents must stay text: render them with a lit-html template.";
const parsesHtml =
  "/^(innerHTML|outerHTML|insertAdjacentHTML|srcdoc|setHTMLUnsafe|parseHTMLUnsafe|createContextualFragment|unsafe(HTML|SVG|MathML|Static))$/";

export default [
  { ignores: ["**/target/"] },
  js.configs.recommended,
  {
    rules: {
      eqeqeq: ["error", "always", { null: "ignore" }],
      "max-lines": ["error", 350],
      "no-eval": "error",
      "no-implied-eval": "error",
      "no-new-func": "error",
      "no-script-url": "error",
      "no-var": "error",
      "prefer-const": "error",
    },
  },
  {
    files: ["listeners/**/*.js"],
    languageOptions: { globals: globals.browser },
    rules: {
      "no-restricted-properties": [
        "error",
        { object: "document", property: "write", message },
        { object: "document", property: "writeln", message },
      ],
      "no-restricted-syntax": [
        "error",
        { selector: `Identifier[name=${parsesHtml}]`, message },
        { selector: `Literal[value=${parsesHtml}]`, message },
        { selector: "TemplateElement[value.raw=/(innerHTML|outerHTML|srcdoc)=/]", message },
        {
          selector: "TemplateElement[value.raw=/\\sstyle=/]",
          message: "The Content-Security-Policy blocks style attributes: use a class or the CSSOM.",
        },
      ],
    },
  },
  {
    // Functions passed to page.evaluate run in the browser.
    files: ["system-tests/**/*.js"],
    languageOptions: { globals: { ...globals.node, ...globals.browser } },
  },
];
