package dev.funes.broker.schema;

import dev.funes.broker.Authorizer;
import dev.funes.broker.routing.Routing;
import dev.funes.cluster.Topic;
import dev.funes.filter.ValueDecoder;
import dev.funes.proto.v1.Queue;
import dev.funes.record.SchemaFrame;
import dev.funes.schema.Schema;
import dev.funes.security.Operation;
import dev.funes.security.Principal;
import dev.funes.security.Resource;
import java.nio.ByteBuffer;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the records that a node searches. A topic's own subjects decode for all its readers. Any
 * other schema needs a permission, because a filter would reveal the fields of whatever id a frame
 * names.
 *
 * <p>Thread-safe. A decoder may block its thread for a read barrier.
 */
public final class RecordDecoders {
  private static final int AWAITED_IDS_MAX = 100_000;

  /** An id further ahead of this node's last one is taken for other data. */
  private static final int IDS_AHEAD_MAX = 1_000;

  /** The same, for bytes that no leader has validated. */
  private static final int UNVALIDATED_IDS_AHEAD_MAX = 32;

  private final Routing routing;
  private final TopicValues values;
  private final Authorizer authorizer;
  private final Set<Integer> awaitedIds = ConcurrentHashMap.newKeySet();

  public RecordDecoders(Routing routing, TopicValues values, Authorizer authorizer) {
    this.routing = routing;
    this.values = values;
    this.authorizer = authorizer;
    routing.replica().metadata().groupState().addCatalogListener(_ -> awaitedIds.clear());
  }

  /** A queue has no principal, so only the subjects of its topic decode. */
  public ValueDecoder ofQueue(Queue queue) {
    return new Decoder(
        _ -> false, (format, _, _) -> format.semantics().isLegacyFilter(queue), /* waits= */ true);
  }

  /**
   * Also decodes with the subjects that a client may describe. The host is empty if an older node
   * has forwarded the request.
   */
  public ValueDecoder ofFilters(Principal principal, String host) {
    return new Decoder(
        id -> mayDescribe(principal, host, id), TopicFormat::isLegacyFrame, /* waits= */ true);
  }

  /** Like {@link #ofFilters}, but never blocks. The caller must have passed a read barrier. */
  public ValueDecoder withoutWaiting(Principal principal, String host) {
    return new Decoder(
        id -> mayDescribe(principal, host, id), TopicFormat::isLegacyFrame, /* waits= */ false);
  }

  /** True for a framed value, unless it belongs to a subject with legacy semantics. */
  public boolean impliesSchema(Topic topic, byte[] value) {
    return SchemaFrame.isIn(value)
        && !values
            .format(topic)
            .isLegacyFrame(RecordPart.VALUE, TopicFormat.idOrZero(ByteBuffer.wrap(value)));
  }

  private boolean mayDescribe(Principal principal, String host, int id) {
    Predicate<Resource> allowed =
        subject ->
            authorizer.explain(principal.name(), host, Operation.DESCRIBE, subject).allowed();
    return principal.isUnrestricted()
        || (!host.isEmpty()
            && values.registry().subjectsOf(id).stream().map(Resource::subject).anyMatch(allowed));
  }

  private boolean isOwn(Topic topic, RecordPart part, int id) {
    return (part == RecordPart.VALUE && values.format(topic).hasOrHad(id))
        || values.registry().isUsedBy(id, part.subjectName(topic));
  }

  /** A replica can receive a record before its schema, and a filter would then skip it. */
  private void awaitSchema(Topic topic, RecordPart part, int id) {
    if (id <= 0 || awaitedIds.contains(id)) {
      return;
    }
    RegistrySnapshot registry = values.registry();
    int ahead = id - registry.root().getLastId();
    boolean isPlausible =
        part.configuredSubject(topic).isPresent()
            ? ahead <= IDS_AHEAD_MAX
            : registry.has(id) || (ahead > 0 && ahead <= UNVALIDATED_IDS_AHEAD_MAX);
    if (isPlausible) {
      routing.barriers().viewOrStale().join();
      if (awaitedIds.size() >= AWAITED_IDS_MAX) {
        awaitedIds.clear();
      }
      awaitedIds.add(id);
    }
  }

  /** Selects the frames that only the topic's configured subject may decode. */
  private interface LegacyFrames {
    boolean include(TopicFormat format, RecordPart part, int id);
  }

  private final class Decoder implements ValueDecoder {
    private final IntPredicate permitted;
    private final LegacyFrames legacy;
    private final boolean waits;

    Decoder(IntPredicate permitted, LegacyFrames legacy, boolean waits) {
      this.legacy = legacy;
      this.waits = waits;
      this.permitted = permitted;
    }

    @Override
    public @Nullable Object decode(String topic, byte[] value) {
      return tree(topic, RecordPart.VALUE, value);
    }

    @Override
    public @Nullable Object decodeKey(String topic, byte[] key) {
      return SchemaFrame.isIn(key) ? tree(topic, RecordPart.KEY, key) : null;
    }

    @Override
    public boolean hasSchema(String name, byte[] value) {
      Topic topic = routing.replica().view().topic(name);
      return (topic != null && topic.schemaSubject() != null) || SchemaFrame.isIn(value);
    }

    @Override
    public ValueDecoder withCurrentSemantics() {
      return new Decoder(permitted, (_, _, _) -> false, waits);
    }

    private @Nullable Object tree(String name, RecordPart part, byte[] bytes) {
      Topic topic = routing.replica().view().topic(name);
      if (topic == null || (part.isFramed(topic) && !isReadable(topic, part, bytes))) {
        return null;
      }
      TopicFormat format = values.format(topic);
      ByteBuffer buffer = ByteBuffer.wrap(bytes);
      if (part.isFramed(topic) && isLegacy(format, part, TopicFormat.idOrZero(buffer))) {
        return null;
      }
      try {
        return part == RecordPart.KEY
            ? format.decodeKey(buffer, format::exists).value()
            : format.decode(buffer, format::exists, Schema::decode).value();
      } catch (MismatchException _) {
        return null;
      }
    }

    private boolean isLegacy(TopicFormat format, RecordPart part, int id) {
      return (part == RecordPart.KEY || !format.hasOrHad(id)) && legacy.include(format, part, id);
    }

    private boolean isReadable(Topic topic, RecordPart part, byte[] bytes) {
      if (!SchemaFrame.isIn(bytes)) {
        return false;
      }
      int id = TopicFormat.idOrZero(ByteBuffer.wrap(bytes));
      if (isOwn(topic, part, id)) {
        return true;
      }
      if (waits) {
        awaitSchema(topic, part, id);
      }
      return values.registry().has(id) && (isOwn(topic, part, id) || permitted.test(id));
    }
  }
}
