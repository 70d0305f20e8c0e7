package dev.funes.broker.schema;

import dev.funes.filter.DecodedText;
import dev.funes.schema.InvalidValueException;
import dev.funes.schema.KeyEncoding;
import dev.funes.schema.Resolution;
import dev.funes.schema.Schema;
import dev.funes.schema.ValueDetails;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A key that a user has typed. It matches a stored key that prints like it, or that is the same
 * once both are read through the latest version. One thread uses it.
 */
final class WantedKey {
  private static final int WRITERS_MAX = 256;

  private final byte[] typed;
  private final Predicate<Object> printsAsTyped;
  private final CurrentVersions versions;
  private final Predicate<String> visibleSubjects;
  private final Map<String, Optional<Object>> trees = new HashMap<>();

  WantedKey(byte[] typed, CurrentVersions versions, Predicate<String> visibleSubjects) {
    this.typed = typed;
    this.printsAsTyped = DecodedText.isKey(typed);
    this.versions = versions;
    this.visibleSubjects = visibleSubjects;
  }

  boolean matches(TopicFormat.Decoded key) {
    Object tree = key.value();
    if (tree == null || printsAsTyped.test(tree)) {
      return tree != null;
    }
    Schema writer = key.written().schema();
    Schema reader = versions.reader(RecordPart.KEY, key.schemaId(), writer, visibleSubjects);
    if (trees.size() > WRITERS_MAX) {
      trees.clear();
    }
    Optional<Object> wanted =
        trees.computeIfAbsent(
            key.schemaId() + " " + writer.messageName(),
            _ ->
                Stream.concat(Stream.of(reader), versions.keyForms(key.schemaId(), writer))
                    .flatMap(form -> parse(form, reader).stream())
                    .findFirst());
    try {
      return wanted.isPresent()
          && wanted
              .get()
              .equals(
                  reader.equals(writer)
                      ? tree
                      : reader.resolve(writer, key.written().payload(), Resolution.PLAIN));
    } catch (InvalidValueException _) {
      return false;
    }
  }

  private Optional<Object> parse(Schema form, Schema reader) {
    try {
      byte[] payload = KeyEncoding.encode(form, typed, ValueDetails.NONE, _ -> {});
      return Optional.ofNullable(reader.resolve(form, ByteBuffer.wrap(payload), Resolution.PLAIN));
    } catch (InvalidValueException _) {
      return Optional.empty();
    }
  }
}
