package dev.funes.broker.schema;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.funes.cluster.Catalog;
import dev.funes.cluster.CatalogEntry;
import dev.funes.cluster.CatalogKey;
import dev.funes.cluster.CatalogKind;
import dev.funes.cluster.FeatureLevel;
import dev.funes.cluster.Topic;
import dev.funes.proto.v1.ObjectSemantics;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.Semantics;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Finds the visible objects for which the legacy and the current semantics differ. It reads the
 * whole registry, and the queues of topics that have subjects. One thread calls it.
 */
final class SemanticsListing {
  private static final String ID_PREFIX = "id/";

  private final StoredSemantics semantics;
  private final RegistrySnapshot registry;
  private final Catalog catalog;
  private final SemanticsDifferences differences;
  private final RegistryVisibility reader;

  /** Entries from this id on were certainly created at level 10 or above. */
  private final long firstCurrentId;

  /**
   * @param initialLevel that of the build that created the cluster, or 0 if it is unknown
   */
  SemanticsListing(StoredSemantics semantics, RegistryVisibility reader, int initialLevel) {
    this.semantics = semantics;
    this.registry = semantics.registry();
    this.catalog = registry.catalog();
    this.reader = reader;
    this.differences = new SemanticsDifferences(registry);
    this.firstCurrentId = initialLevel >= FeatureLevel.KEY_FILTERS ? 0 : firstEntryOfLaterLevel();
  }

  List<ObjectSemantics> list() {
    List<ObjectSemantics> objects = new ArrayList<>();
    List<Topic> topics = topicsWithSubjects();
    for (Topic topic : topics) {
      catalog.ofTopic(topic.topicId()).stream()
          .filter(
              entry -> entry.key().kind() == CatalogKind.QUEUE && reader.seesQueue(entry.name()))
          .map(SemanticsListing::queue)
          .filter(queue -> differences.affectFilter(queue.getSettings().getFilter(), topic))
          .forEach(queue -> objects.add(describe(queue)));
    }
    for (Topic topic : topics) {
      Stream.of(RecordPart.values())
          .filter(part -> differences.affectSubject(topic, part))
          .map(part -> part.subjectName(topic))
          .filter(reader::sees)
          .forEach(name ->
              objects.add(
                  describe(RegistrySnapshot.key("subject", name)).setSubject(name).build()));
    }
    ids()
        .filter(id -> differences.affectSchema(id) && reader.sees(registry, id))
        .forEach(
            id -> objects.add(describe(RegistrySnapshot.key("id", id)).setSchemaId(id).build()));
    return objects;
  }

  private List<Topic> topicsWithSubjects() {
    return registry.subjectNames("").stream()
        .map(name -> name.substring(0, Math.max(0, name.lastIndexOf('-'))))
        .distinct()
        .flatMap(name -> Stream.ofNullable(reader.view().topic(name)))
        .filter(reader::sees)
        .toList();
  }

  private ObjectSemantics describe(Queue queue) {
    return describe(
            queue.getQueueId(),
            semantics.isLegacyFilter(queue),
            queue.getSettings().hasFilterSemantics())
        .setQueue(queue.getName())
        .build();
  }

  private ObjectSemantics.Builder describe(CatalogKey key) {
    return describe(semantics.entryId(key), semantics.isLegacy(key), semantics.isChosen(key));
  }

  private ObjectSemantics.Builder describe(long entryId, boolean isLegacy, boolean isChosen) {
    return ObjectSemantics.newBuilder()
        .setSemantics(isLegacy ? Semantics.SEMANTICS_LEGACY : Semantics.SEMANTICS_CURRENT)
        .setUndecided(
            !isChosen && entryId < firstCurrentId && semantics.boundary().isUndated(entryId));
  }

  /** The id of the oldest entry that only level 10 or above can have stored. */
  private long firstEntryOfLaterLevel() {
    return Stream.concat(
            Stream.of(CatalogKind.PROMOTION, CatalogKind.POLICY, CatalogKind.VIRTUAL_HOST)
                .flatMap(kind -> catalog.scan(kind, "").stream())
                .map(CatalogEntry::id),
            ids()
                .filter(id -> registry.stored(id).getCountsMapEntries())
                .map(id -> semantics.entryId(RegistrySnapshot.key("id", id))))
        .reduce(Long.MAX_VALUE, Math::min);
  }

  private Stream<Integer> ids() {
    return catalog.scan(CatalogKind.SCHEMA, ID_PREFIX).stream()
        .map(entry -> Integer.valueOf(entry.name().substring(ID_PREFIX.length())))
        .sorted();
  }

  private static Queue queue(CatalogEntry entry) {
    try {
      return Queue.newBuilder()
          .mergeFrom(entry.value())
          .setName(entry.name())
          .setQueueId(entry.id())
          .build();
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("the definition of queue " + entry.name() + " is corrupt", e);
    }
  }
}
