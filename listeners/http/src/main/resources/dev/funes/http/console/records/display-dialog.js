// The dialog that chooses how records are shown.
import { checkbox, codeInput, field, formText, openDialog, select } from "../ui/dialog.js";
import { bytes } from "../ui/format.js";
import { fieldNames, FIELDS_MAX } from "./display.js";
import { SHOWN_BYTES } from "./record.js";

const KEY_FORMATS = Object.entries({ "": "Automatic", signed: "Signed integer", unsigned: "Unsigned integer" });

/**
 * @param {import("../app/page.js").Page} page
 * @param {import("./display.js").Display} display
 */
export function chooseDisplay(page, { fields, keys, dates }) {
  void openDialog({
    title: "Display",
    submit: "Apply",
    body: () => [
      field(
        "JSON fields",
        codeInput("fields", fields.join(", ")),
        `Up to ${FIELDS_MAX} columns from the first ${bytes(SHOWN_BYTES)} of a value, such as: total, customer.name, items[0].sku`,
      ),
      field("Keys", select("keys", KEY_FORMATS, keys), "An integer is big-endian, and has 1, 2, 4 or 8 bytes."),
      checkbox("dates", "Show Avro dates and times as dates", dates),
    ],
    onSubmit: (form) => {
      const names = fieldNames(formText(form, "fields"));
      if (names.length > FIELDS_MAX) throw new Error(`choose at most ${FIELDS_MAX} fields, not ${names.length}`);
      page.setQuery({ fields: names.join(","), keys: formText(form, "keys"), dates: form.has("dates") ? null : false });
    },
  });
}
