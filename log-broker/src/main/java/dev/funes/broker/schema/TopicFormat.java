package dev.funes.broker.schema;

import dev.funes.cluster.Catalog;
import dev.funes.cluster.Topic;
import dev.funes.proto.v1.SubjectVersion;
import dev.funes.record.EncodedPart;
import dev.funes.record.SchemaFrame;
import dev.funes.schema.FramedValue;
import dev.funes.schema.InvalidValueException;
import dev.funes.schema.Schema;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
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

  record Decoded(int schemaId, FramedValue written, boolean isInHeader, @Nullable Object value) {}

  interface Decoder {
    @Nullable Object decode(int schemaId, Schema schema, ByteBuffer payload);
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

  private final StoredSemantics semantics;
  private final Map<Frame, Boolean> legacyFrames = new ConcurrentHashMap<>();
  private final Map<UUID, Integer> headerIds = new ConcurrentHashMap<>();
  private final CurrentVersions currentVersions;

  TopicFormat(Topic topic, RegistrySnapshot registry, ParsedSchemas schemas) {
    this.semantics = new StoredSemantics(registry.catalog());
    this.topic = topic;
    this.registry = registry;
    this.schemas = schemas;
    this.currentVersions = new CurrentVersions(topic, registry, schemas);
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
  boolean isFor(Topic current, Catalog catalog) {
    return current == topic && catalog == registry.catalog();
  }

  /** True for the id of a version of the subject, also of a soft-deleted one. */
  boolean hasOrHad(int id) {
    return ids.contains(id) || deletedIds.contains(id);
  }

  boolean exists(int id) {
    return registry.has(id);
  }

  /** Caches {@link StoredSemantics#isLegacyFrame}. */
  boolean isLegacyFrame(RecordPart part, int id) {
    if (legacyFrames.size() > CACHED_FRAMES_MAX) {
      legacyFrames.clear();
    }
    return legacyFrames.computeIfAbsent(
        new Frame(part, id), _ -> semantics.isLegacyFrame(topic, part, id));
  }

  CurrentVersions currentVersions() {
    return currentVersions;
  }

  /** Returns 0 unless the part has a header that names a schema of this registry. */
  int headerId(EncodedPart part) {
    if (!part.hasHeader()) {
      return 0;
    }
    if (headerIds.size() > CACHED_FRAMES_MAX) {
      headerIds.clear();
    }
    return headerIds.computeIfAbsent(
        part.guid(),
        guid ->
            registry.guids().ids(guid.toString()).stream()
                .max(Comparator.comparing(ids::contains))
                .orElse(0));
  }

  void validate(EncodedPart part) {
    requireVersions();
    ByteBuffer value = ByteBuffer.wrap(part.bytes());
    try {
      if (framed) {
        int named = headerId(part);
        int id = named == 0 ? frameId(part) : named;
        if (!ids.contains(id)) {
          throw new MismatchException("schema id " + id + " is not a version of the subject");
        }
        FramedValue frame = named == 0 ? read(id, value) : readHeader(id, part);
        frame.schema().validate(frame.payload());
      } else {
        schemas.get(registry, plainVersions.getFirst()).validate(value);
      }
    } catch (InvalidValueException e) {
      throw new MismatchException(e.getMessage() + (part.hasHeader() ? "" : modeHint(value)));
    }
  }

  /**
   * @param readable selects the ids of other subjects that a frame may name, because the topic may
   *     have had another subject
   */
  Decoded decode(RecordPart which, EncodedPart part, IntPredicate readable, Decoder decoder) {
    boolean isKey = which == RecordPart.KEY;
    if (isKey && part.bytes().length > KEY_BYTES_MAX) {
      throw new MismatchException("the key has more than " + KEY_BYTES_MAX + " bytes");
    }
    IntPredicate allowed = id -> (!isKey && hasOrHad(id)) || readable.test(id);
    int named = headerId(part);
    try {
      if (named != 0 && allowed.test(named)) {
        try {
          return decoded(named, readHeader(named, part), /* isInHeader= */ true, decoder);
        } catch (InvalidValueException e) {
          // An application may have copied the header from the record that it has processed.
          if (which.isFramed(topic) && !SchemaFrame.isIn(part.bytes())) {
            throw e;
          }
        }
      }
      ByteBuffer bytes = ByteBuffer.wrap(part.bytes());
      if (!which.isFramed(topic)) {
        return decodePlain(bytes, decoder);
      }
      int id = frameId(part);
      // Kafka's LongSerializer writes numbers that could pass for the frames of unrelated schemas.
      boolean isPlausible =
          !isKey
              || bytes.remaining() != Long.BYTES
              || registry.isUsedBy(id, which.subjectName(topic));
      if (!isPlausible || !allowed.test(id)) {
        throw unknown(id);
      }
      return decoded(id, read(id, bytes), /* isInHeader= */ false, decoder);
    } catch (InvalidValueException e) {
      throw new MismatchException(e.getMessage());
    }
  }

  private static int frameId(EncodedPart part) {
    if (part.hasHeader() && !SchemaFrame.isIn(part.bytes())) {
      throw unknown(part.guid());
    }
    return FramedValue.schemaId(ByteBuffer.wrap(part.bytes()));
  }

  private static MismatchException unknown(Object id) {
    return new MismatchException(
        "schema " + id + " does not exist, or you lack DESCRIBE on its subject");
  }

  private static Decoded decoded(int id, FramedValue written, boolean isInHeader, Decoder decoder) {
    return new Decoded(
        id, written, isInHeader, decoder.decode(id, written.schema(), written.payload()));
  }

  private FramedValue readHeader(int id, EncodedPart part) {
    return FramedValue.ofHeader(
        schemas.get(registry, id), part.indexes(), ByteBuffer.wrap(part.bytes()));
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
        return decoded(
            version.getId(),
            new FramedValue(schemas.get(registry, version), value),
            /* isInHeader= */ false,
            decoder);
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
