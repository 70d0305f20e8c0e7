package dev.funes.schema;

import java.util.Map;

/**
 * What the JSON form of a value leaves out.
 *
 * @param branches the chosen type of each Avro union that has a choice besides null, by JSON
 *     Pointer
 * @param isInexact whether encoding cannot restore it, as with fields that its schema does not
 *     declare
 */
public record ValueDetails(Map<String, String> branches, boolean isInexact) {
  public static final ValueDetails NONE = new ValueDetails(Map.of(), false);
}
