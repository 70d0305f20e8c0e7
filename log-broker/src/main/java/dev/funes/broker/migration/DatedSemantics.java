package dev.funes.broker.migration;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.funes.broker.schema.StoredSemantics;
import dev.funes.cluster.AppliedLevel;
import dev.funes.cluster.Catalog;
import dev.funes.cluster.CatalogChange;
import dev.funes.cluster.CatalogChange.Require;
import dev.funes.cluster.CatalogChange.Step;
import dev.funes.cluster.CatalogEntry;
import dev.funes.cluster.CatalogKey;
import dev.funes.cluster.CatalogKind;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.Semantics;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/**
 * Flags the filters, subjects and schemas that are legacy because of their age. The entry {@code
 * boundary} dates them: its value is the feature level at which the entries with lower ids were
 * last used. Stateless.
 */
final class DatedSemantics {
  private static final CatalogKey BOUNDARY = AppliedLevel.SEMANTICS_BOUNDARY;

  /** An object that has been used at this feature level has had the current semantics since. */
  private static final int FIRST_CURRENT_LEVEL = 10;

  /** The variables that a subject can decode, even one that is registered later. */
  private static final Pattern DECODED = Pattern.compile("\\b(key|json|search_text)\\b");

  /** Small, because each definition may have {@link CatalogChange#VALUE_BYTES_MAX}. */
  private static final int CHANGE_QUEUES_MAX = 4;

  private static final int CHANGE_FLAGS_MAX = 200;

  private DatedSemantics() {}

  /**
   * Deletes the boundary only in a plan of its own, once the catalog has all flags, because any
   * change of an earlier plan may end in a conflict.
   */
  static List<CatalogChange> plan(Catalog catalog) {
    CatalogEntry boundary = catalog.get(BOUNDARY);
    if (boundary == null) {
      return List.of();
    }
    List<CatalogChange> flags =
        boundary.value()[0] < FIRST_CURRENT_LEVEL
            ? flags(catalog, entry -> entry.id() < boundary.id())
            : List.of();
    return flags.isEmpty()
        ? List.of(CatalogChange.NONE.delete(BOUNDARY, boundary.version()))
        : flags;
  }

  private static List<CatalogChange> flags(Catalog catalog, Predicate<CatalogEntry> isOld) {
    Stream<List<Step>> filters =
        catalog.scan(CatalogKind.QUEUE, "").stream()
            .filter(isOld)
            .flatMap(DatedSemantics::flagFilter);
    // The version keeps a late change away from a new subject with the same name.
    Stream<List<Step>> registry =
        new StoredSemantics(catalog)
            .withoutFlag(isOld)
            .map(entry ->
                List.of(
                    new Require(entry.key(), entry.version()),
                    StoredSemantics.flag(
                        entry.key(), CatalogChange.ABSENT, Semantics.SEMANTICS_LEGACY)));
    return Stream.concat(changes(filters, CHANGE_QUEUES_MAX), changes(registry, CHANGE_FLAGS_MAX))
        .toList();
  }

  private static Stream<CatalogChange> changes(Stream<List<Step>> objects, int objectsMax) {
    return objects
        .gather(Gatherers.windowFixed(objectsMax))
        .map(window -> new CatalogChange(window.stream().flatMap(List::stream).toList()));
  }

  private static Stream<List<Step>> flagFilter(CatalogEntry entry) {
    Queue.Builder queue;
    try {
      queue = Queue.newBuilder().mergeFrom(entry.value());
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("the definition of queue " + entry.name() + " is corrupt", e);
    }
    if (queue.getSettings().hasFilterSemantics()
        || !DECODED.matcher(queue.getSettings().getFilter()).find()) {
      return Stream.empty();
    }
    queue.getSettingsBuilder().setFilterSemantics(Semantics.SEMANTICS_LEGACY);
    return Stream.of(
        CatalogChange.NONE.put(entry.key(), entry.version(), queue.build().toByteArray()).steps());
  }
}
