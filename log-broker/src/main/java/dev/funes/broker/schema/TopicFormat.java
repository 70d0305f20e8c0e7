package dev.funes.broker.schema;

import dev.funes.cluster.Catalog;
import dev.funes.cluster.Topic;
import dev.funes.proto.v1.SubjectVersion;
import dev.funes.schema.FramedValue;
import dev.funes.schema.InvalidValueException;
import dev.funes.schema.Schema;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Validates the values of one topic, and decodes its keys and values, with one state of the
 * registry. The methods may parse schemas, and throw {@link MismatchException}. Thread-safe.
 */
final class TopicFormat {

  /** A plain value does not name its version, so this many are tried, newest first. */
  private static final int PLAIN_VERSIONS_MAX = 8;

  private static final int KEY_BYTES_MAX = 64 << 10;

  private static final int CACHED_FRAMES_MAX = 64;

  private record Frame(RecordPart part, int id) {}

  record Decoded(int schemaId, @Nullable Object value) {}

  interface Decoder {
    @Nullable Object decode(Schema schema, ByteBuffer payload);
  }

  private final Topic topic;
  private final RegistrySnapshot registry;
  private final ParsedSchemas schemas;
  private final boolean framed;

  /** The ids of the versions that are not deleted. */
  private final Set<Integer> ids = new HashSet<>();

  /** The newest of these versions. */
  private final List<SubjectVersion> plainVersions = new ArrayList<>();

  private final Set<Integer> deletedIds = new HashSet<>();

  private final int level;
  private final StoredSemantics semantics;
  private final Map<Frame, Boolean> legacyFrames = new ConcurrentHashMap<>();

  TopicFormat(Topic topic, int level, RegistrySnapshot registry, ParsedSchemas schemas) {
    this.level = level;
    this.semantics = new StoredSemantics(level, registry.catalog());
    this.topic = topic;
    this.registry = registry;
    this.schemas = schemas;
    String subject = topic.schemaSubject();
    this.framed = subject == null || topic.hasFramedValues();
    if (subject != null) {
      SubjectHistory history = registry.subject(subject);
      history.list(false).reversed().stream().limit(PLAIN_VERSIONS_MAX).forEach(plainVersions::add);
      history
          .list(true)
          .reversed()
          .forEach(version -> (version.getDeleted() ? deletedIds : ids).add(version.getId()));
    }
  }

  @SuppressWarnings("ReferenceEquality") // Only a change creates a new topic or catalog.
  boolean isFor(Topic current, int currentLevel, Catalog catalog) {
    return current == topic && currentLevel == level && catalog == registry.catalog();
  }

  /** True for the id of a version of the subject, also of a soft-deleted one. */
  boolean hasOrHad(int id) {
    return ids.contains(id) || deletedIds.contains(id);
  }

  boolean exists(int id) {
    return registry.has(id);
  }

  StoredSemantics semantics() {
    return semantics;
  }

  /** Caches {@link StoredSemantics#isLegacyFrame}. */
  boolean isLegacyFrame(RecordPart part, int id) {
    if (legacyFrames.size() > CACHED_FRAMES_MAX) {
      legacyFrames.clear();
    }
    return legacyFrames.computeIfAbsent(
        new Frame(part, id), _ -> semantics.isLegacyFrame(topic, part, id));
  }

  void validate(ByteBuffer value) {
    requireVersions();
    try {
      if (framed) {
        int id = FramedValue.schemaId(value);
        if (!ids.contains(id)) {
          throw new MismatchException("schema id " + id + " is not a version of the subject");
        }
        FramedValue frame = read(id, value);
        frame.schema().validate(frame.payload());
      } else {
        schemas.get(registry, plainVersions.getFirst()).validate(value);
      }
    } catch (InvalidValueException e) {
      throw new MismatchException(e.getMessage() + modeHint(value));
    }
  }

  /**
   * @param readable selects the ids of other subjects that a frame may name, because the topic may
   *     have had another subject
   */
  Decoded decode(ByteBuffer value, IntPredicate readable, Decoder decoder) {
    try {
      if (!framed) {
        return decodePlain(value, decoder);
      }
      return decodeFrame(value, id -> hasOrHad(id) || readable.test(id), decoder);
    } catch (InvalidValueException e) {
      throw new MismatchException(e.getMessage());
    }
  }

  /** Decodes a framed key to a tree, if its schema id is readable. */
  Decoded decodeKey(ByteBuffer key, IntPredicate readable) {
    if (key.remaining() > KEY_BYTES_MAX) {
      throw new MismatchException("the key has more than " + KEY_BYTES_MAX + " bytes");
    }
    // Kafka's LongSerializer writes numbers that could pass for the frames of unrelated schemas.
    IntPredicate plausible =
        id ->
            key.remaining() != Long.BYTES
                || registry.isUsedBy(id, RecordPart.KEY.subjectName(topic));
    try {
      return decodeFrame(key, plausible.and(readable), Schema::decode);
    } catch (InvalidValueException e) {
      throw new MismatchException(e.getMessage());
    }
  }

  private Decoded decodeFrame(ByteBuffer bytes, IntPredicate readable, Decoder decoder) {
    int id = FramedValue.schemaId(bytes);
    if (!readable.test(id)) {
      throw new MismatchException("schema " + id + " does not exist");
    }
    FramedValue frame = read(id, bytes);
    return new Decoded(id, decoder.decode(frame.schema(), frame.payload()));
  }

  private FramedValue read(int id, ByteBuffer bytes) {
    Schema schema = schemas.get(registry, id);
    return FramedValue.read(schema, bytes, semantics.framing(id, schema));
  }

  private Decoded decodePlain(ByteBuffer value, Decoder decoder) {
    requireVersions();
    InvalidValueException first = null;
    for (SubjectVersion version : plainVersions) {
      try {
        return new Decoded(version.getId(), decoder.decode(schemas.get(registry, version), value));
      } catch (InvalidValueException e) {
        first = first == null ? e : first;
      }
    }
    throw Objects.requireNonNull(first);
  }

  private void requireVersions() {
    if (ids.isEmpty()) {
      throw new MismatchException("the subject has no versions");
    }
  }

  private String modeHint(ByteBuffer value) {
    int id = idOrZero(value);
    if (framed) {
      return id == 0 ? " (schema.mode is framed)" : "";
    }
    return ids.contains(id) ? " (the value starts with a schema id, but schema.mode is plain)" : "";
  }

  /** Returns 0 if the value has no frame. */
  static int idOrZero(ByteBuffer value) {
    try {
      return FramedValue.schemaId(value);
    } catch (InvalidValueException _) {
      return 0;
    }
  }
}
