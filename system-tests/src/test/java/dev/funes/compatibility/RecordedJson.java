package dev.funes.compatibility;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;

/** Compares JSON with what a release printed. Later releases may add fields, and nothing else. */
final class RecordedJson {
  /** The recorded value of a field that must exist, but differs from run to run. */
  static final String VARIES = "(varies)";

  private RecordedJson() {}

  /** Returns a line for each difference, which starts with {@code where} and the field's path. */
  static List<String> differences(JsonNode actual, JsonNode recorded, String where) {
    List<String> found = new ArrayList<>();
    if (recorded.isObject() && actual.isObject()) {
      recorded.forEachEntry(
          (name, value) -> found.addAll(differences(actual.path(name), value, where + "/" + name)));
    } else if (recorded.isArray() && actual.isArray() && actual.size() == recorded.size()) {
      for (int i = 0; i < recorded.size(); i++) {
        found.addAll(differences(actual.path(i), recorded.path(i), where + "/" + i));
      }
    } else if (actual.isMissingNode()) {
      found.add("%s: was %s, is missing".formatted(where, recorded));
    } else if (!actual.equals(recorded) && !recorded.asText().equals(VARIES)) {
      found.add("%s: was %s, is %s".formatted(where, recorded, actual));
    }
    return found;
  }
}
