package dev.funes.replication.metadata;

import dev.funes.cluster.AppliedLevel;
import dev.funes.cluster.Catalog;
import dev.funes.cluster.CatalogChange;
import dev.funes.cluster.CatalogChange.CreateTopic;
import dev.funes.cluster.CatalogChange.Delete;
import dev.funes.cluster.CatalogChange.DeleteTopic;
import dev.funes.cluster.CatalogChange.Put;
import dev.funes.cluster.CatalogChange.Rename;
import dev.funes.cluster.CatalogChange.Require;
import dev.funes.cluster.CatalogChange.RequireNoNewer;
import dev.funes.cluster.CatalogChange.RequireTopic;
import dev.funes.cluster.CatalogChange.Step;
import dev.funes.cluster.CatalogEntry;
import dev.funes.cluster.CatalogKey;
import dev.funes.cluster.CatalogKind;
import dev.funes.cluster.CatalogUpdate;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.DeletedTopic;
import dev.funes.cluster.Placement;
import dev.funes.cluster.Topic;
import dev.funes.replication.metadata.CatalogOutcome.Conflict;
import dev.funes.replication.metadata.CatalogOutcome.Failed;
import dev.funes.replication.metadata.MetadataCommand.ChangeCatalog;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Computes the view and the catalog after one command. The caller discards them unless the outcome
 * is {@link CatalogOutcome.Changed}.
 */
final class CatalogApplier {
  private final Catalog before;
  private final Set<CatalogKey> changed = new TreeSet<>();
  private ClusterView view;
  private Catalog catalog;
  private long createdTopicId;

  /** Marks and locks are exempt from the size limit, which must not prevent a deletion. */
  private long exemptBytes;

  CatalogApplier(ClusterView view, Catalog catalog) {
    this.view = view;
    this.before = catalog;
    this.catalog = catalog;
  }

  ClusterView view() {
    return view;
  }

  CatalogUpdate update() {
    return new CatalogUpdate(before, catalog, List.copyOf(changed));
  }

  CatalogOutcome apply(ChangeCatalog command) {
    // Conflicts come first, so that a repeated change does not fail on the topic that it created.
    CatalogOutcome conflict = conflict(command.change());
    if (conflict != null) {
      return conflict;
    }
    for (Step step : command.change().steps()) {
      CatalogOutcome failure = apply(step, command.partitionsMax());
      if (failure != null) {
        return failure;
      }
    }
    if (catalog.queueCount() > Math.max(command.queuesMax(), before.queueCount())) {
      return new CatalogOutcome.TooManyQueues(command.queuesMax());
    }
    if (catalog.sizeBytes() - exemptBytes > Math.max(command.bytesMax(), before.sizeBytes())) {
      return new CatalogOutcome.TooLarge(command.bytesMax());
    }
    // Also after a change of topics only, because nodes wait for the version.
    return new CatalogOutcome.Changed(nextVersion());
  }

  /**
   * Replaces the entries of a topic that is being deleted with its mark.
   *
   * @param placement from before the deletion
   */
  void topicDeleted(Topic topic, Placement placement) {
    List<CatalogEntry> entries = catalog.ofTopic(topic.topicId());
    if (!entries.isEmpty()) {
      delete(entries);
      nextVersion();
    }
    if (AppliedLevel.marksDeletions(view.featureLevel())) {
      long bytes = catalog.sizeBytes();
      CatalogKey key = CatalogKind.DELETED_TOPIC.key(topic.name());
      var _ =
          put(
              new Put(
                  key,
                  CatalogChange.ANY,
                  DeletedTopic.of(topic, placement).encode(),
                  0,
                  List.of()));
      exemptBytes += catalog.sizeBytes() - bytes;
    }
  }

  /** Returns null if all conditions and expected versions of the change hold. */
  @Nullable CatalogOutcome conflict(CatalogChange change) {
    for (Step step : change.steps()) {
      CatalogOutcome conflict = conflict(step);
      if (conflict != null) {
        return conflict;
      }
    }
    return null;
  }

  private @Nullable CatalogOutcome conflict(Step step) {
    return switch (step) {
      case Require(CatalogKey key, long expected) -> conflict(key, expected);
      case Put put -> conflict(put.key(), put.expectedVersion());
      case Delete(CatalogKey key, long expected) -> conflict(key, expected);
      case Rename rename -> conflict(rename.key(), rename.expectedVersion());
      case RequireTopic expected -> conflict(expected);
      case RequireNoNewer(long topicId, CatalogKind kind, long version) ->
          before.ofTopic(topicId).stream()
              .flatMap(entry -> Stream.concat(Stream.of(entry), before.children(entry).stream()))
              .filter(entry -> entry.key().kind() == kind && entry.version() > version)
              .findFirst()
              .map(entry -> new Conflict(entry.key()))
              .orElse(null);
      case CreateTopic _, DeleteTopic _ -> null;
    };
  }

  /** A topic has no entry, so the conflict names one that never exists. */
  private @Nullable CatalogOutcome conflict(RequireTopic expected) {
    Topic topic = view.topic(expected.topicId());
    return topic != null
            && topic.partitionCount() == expected.partitionCount()
            && topic.configs().equals(expected.configs())
            && view.placement().moves().epoch(topic.topicId()) == expected.moveEpoch()
        ? null
        : new Conflict(CatalogKind.TOPIC_LOCK.key(Long.toString(expected.topicId())));
  }

  private @Nullable CatalogOutcome conflict(CatalogKey key, long expected) {
    return expected == CatalogChange.ANY || expected == before.versionOf(key)
        ? null
        : new Conflict(key);
  }

  /** Returns null on success. */
  private @Nullable CatalogOutcome apply(Step step, int partitionsMax) {
    return switch (step) {
      case Require _, CatalogChange.TopicCondition _ -> null;
      case Put put -> put(put);
      case Rename rename -> rename(rename);
      case Delete(CatalogKey key, _) -> {
        CatalogEntry entry = catalog.get(key);
        if (entry != null) {
          delete(List.of(entry));
        }
        yield null;
      }
      case CreateTopic create -> createTopic(create, partitionsMax);
      case DeleteTopic(long topicId, boolean ifUnused) -> {
        Topic topic = view.topic(topicId);
        if (topic != null && (!ifUnused || isUnused(topicId))) {
          topicDeleted(topic, view.placement());
          view = view.without(topic);
        }
        yield null;
      }
    };
  }

  private boolean isUnused(long topicId) {
    return catalog.ofTopic(topicId).stream()
        .map(entry -> entry.key().kind())
        .allMatch(kind ->
            kind == CatalogKind.TOPIC_CLAIM
                || kind == CatalogKind.TOPIC_LOCK
                || kind == CatalogKind.PROMOTION
                || kind == CatalogKind.COPY_PROGRESS
                || kind == CatalogKind.QUEUE_RESTORE);
  }

  private @Nullable CatalogOutcome put(Put put) {
    List<Long> parents = new ArrayList<>();
    for (CatalogKey key : put.parents()) {
      CatalogEntry parent = catalog.get(key);
      if (parent == null) {
        return new Conflict(key);
      }
      parents.add(parent.id());
    }
    boolean created = put.topicId() == CatalogChange.CREATED_TOPIC;
    // An owned topic is treated as the storage of a queue, whereas a mirror is an ordinary log.
    boolean owns = created && put.key().kind() != CatalogKind.MIRROR;
    long topicId = created ? createdTopicId : put.topicId();
    if (put.topicId() != 0 && view.topic(topicId) == null) {
      return new Failed(new TopicOutcome.UnknownTopic("with id " + topicId));
    }
    if (created && !owns) {
      markCopy(Objects.requireNonNull(view.topic(topicId)));
    }
    long version = nextVersion();
    CatalogEntry old = catalog.get(put.key());
    catalog =
        catalog.with(
            old == null
                ? new CatalogEntry(put.key(), version, version, topicId, owns, parents, put.value())
                : new CatalogEntry(
                    old.key(),
                    old.id(),
                    version,
                    old.topicId(),
                    old.ownsTopic(),
                    old.parents(),
                    put.value()));
    if (old == null && put.key().kind() == CatalogKind.TOPIC_LOCK) {
      exemptBytes += Objects.requireNonNull(catalog.get(put.key())).sizeBytes();
    }
    changed.add(put.key());
    return null;
  }

  private @Nullable CatalogOutcome rename(Rename rename) {
    CatalogEntry old = catalog.get(rename.key());
    if (old == null || catalog.get(rename.newKey()) != null) {
      return new Conflict(old == null ? rename.key() : rename.newKey());
    }
    var renamed =
        new CatalogEntry(
            rename.newKey(),
            old.id(),
            nextVersion(),
            old.topicId(),
            rename.ownsTopic(),
            old.parents(),
            rename.value());
    catalog = catalog.without(old.key()).with(renamed);
    changed.add(old.key());
    changed.add(renamed.key());
    return null;
  }

  /** Kafka's protocol does not tell whether a mirror's source has grown. */
  private void markCopy(Topic mirror) {
    if (AppliedLevel.marksGrowth(view.featureLevel()) && mirror.partitionCount() > 1) {
      view = view.with(mirror.asGrown());
    }
  }

  private @Nullable CatalogOutcome createTopic(CreateTopic create, int partitionsMax) {
    TopicOutcome outcome =
        TopicApplier.decide(
            view,
            new MetadataCommand.CreateTopic(
                create.name(), create.partitionCount(), create.settings(), partitionsMax));
    if (!(outcome instanceof TopicOutcome.Created(Topic topic))) {
      return new Failed(outcome);
    }
    view = view.with(topic, create.leader());
    createdTopicId = topic.topicId();
    return null;
  }

  private void delete(List<CatalogEntry> entries) {
    Deque<CatalogEntry> pending = new ArrayDeque<>(entries);
    for (CatalogEntry entry = pending.poll(); entry != null; entry = pending.poll()) {
      if (catalog.get(entry.id()) != null) {
        pending.addAll(catalog.children(entry));
        catalog = catalog.without(entry.key());
        changed.add(entry.key());
      }
    }
  }

  private long nextVersion() {
    catalog = catalog.withVersion(catalog.version() + 1);
    return catalog.version();
  }
}
