package dev.funes.cluster;

import dev.funes.collect.SortedTree;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The definitions of queues, exchanges, bindings, exclusive queues and schemas at one moment. It is
 * immutable, and a change takes logarithmic time. The metadata Raft group stores it beside the
 * {@link ClusterView}.
 */
public final class Catalog {
  /** The limit on {@link #sizeBytes}. The metadata snapshot travels in one message. */
  public static final int BYTES_MAX = 32 << 20;

  public static final int QUEUES_MAX = 20_000;

  public static final Catalog EMPTY =
      new Catalog(new SortedTree<>(), new SortedTree<>(), new SortedTree<>(), 0, 0, 0);

  /** A dependency on an entry's id, or on a topic's negated id. */
  private record Link(long target, long id) implements Comparable<Link> {
    @Override
    public int compareTo(Link other) {
      return target != other.target
          ? Long.compare(target, other.target)
          : Long.compare(id, other.id);
    }
  }

  private final SortedTree<CatalogKey, CatalogEntry> byKey;
  private final SortedTree<Long, CatalogEntry> byId;
  private final SortedTree<Link, CatalogEntry> byLink;
  private final long version;
  private final long sizeBytes;
  private final int queueCount;

  private Catalog(
      SortedTree<CatalogKey, CatalogEntry> byKey,
      SortedTree<Long, CatalogEntry> byId,
      SortedTree<Link, CatalogEntry> byLink,
      long version,
      long sizeBytes,
      int queueCount) {
    this.byKey = byKey;
    this.byId = byId;
    this.byLink = byLink;
    this.version = version;
    this.sizeBytes = sizeBytes;
    this.queueCount = queueCount;
  }

  public @Nullable CatalogEntry get(CatalogKey key) {
    return byKey.get(key);
  }

  public @Nullable CatalogEntry get(CatalogKind kind, String name) {
    return get(kind.key(name));
  }

  public @Nullable CatalogEntry get(long id) {
    return byId.get(id);
  }

  /** Returns {@link CatalogChange#ABSENT} if there is no such entry. */
  public long versionOf(CatalogKey key) {
    CatalogEntry entry = get(key);
    return entry == null ? CatalogChange.ABSENT : entry.version();
  }

  /** Returns the entries of a kind whose names start with the prefix, sorted by name. */
  public List<CatalogEntry> scan(CatalogKind kind, String prefix) {
    return byKey.from(kind.key(prefix), key -> key.kind() == kind && key.name().startsWith(prefix));
  }

  /** The entries of a kind from this name on, sorted by name. The stream is lazy. */
  public Stream<CatalogEntry> from(CatalogKind kind, String name) {
    return byKey.from(kind.key(name)).takeWhile(entry -> entry.key().kind() == kind);
  }

  /** True if {@link #scan} would find an entry. */
  public boolean hasPrefix(CatalogKind kind, String prefix) {
    return from(kind, prefix).limit(1).anyMatch(entry -> entry.name().startsWith(prefix));
  }

  /** Counts in logarithmic time. */
  public int count(CatalogKind kind) {
    int end =
        EnumSet.allOf(CatalogKind.class).stream()
            .filter(later -> later.compareTo(kind) > 0)
            .findFirst()
            .map(next -> byKey.countBelow(next.key("")))
            .orElse(byKey.size());
    return end - byKey.countBelow(kind.key(""));
  }

  /** The keys whose entries have another version in the other catalog, in order. */
  List<CatalogKey> changedKeys(Catalog other) {
    return byKey.changedKeys(other.byKey).stream()
        .filter(key -> versionOf(key) != other.versionOf(key))
        .toList();
  }

  /** Returns all entries, oldest first. */
  public List<CatalogEntry> entries() {
    return byId.from(0L, _ -> true);
  }

  /** Returns the entries that are deleted with a topic, oldest first. */
  public List<CatalogEntry> ofTopic(long topicId) {
    return linkedTo(-topicId);
  }

  /**
   * The key of the entry which says that a topic stores the messages of the queue with this name.
   * It outlives the queue, so that the next one does not deliver them again.
   */
  public static CatalogKey claim(long topicId, String queue) {
    return CatalogKind.TOPIC_CLAIM.key(topicId + "/" + queue);
  }

  /** True if the topic has a {@link #claim} for the queue with this name. */
  public boolean isClaimed(long topicId, String queue) {
    return get(claim(topicId, queue)) != null;
  }

  /**
   * The key of the entry which says that a topic was created for a client's queue or exchange, and
   * has outlived it. It is a {@link #claim} that no queue can have.
   */
  public static CatalogKey formerDeclaration(long topicId, String name) {
    return claim(topicId, "/" + name);
  }

  /** Returns the entries that have this one as a parent, oldest first. */
  public List<CatalogEntry> children(CatalogEntry parent) {
    return linkedTo(parent.id());
  }

  /** An id that is newer than this catalog is missing from it too, but is not deleted. */
  public boolean isDeleted(long id) {
    return id <= version && get(id) == null;
  }

  /** Grows with every change. No entry has a greater id or version. */
  public long version() {
    return version;
  }

  public long sizeBytes() {
    return sizeBytes;
  }

  public int queueCount() {
    return queueCount;
  }

  /** Adds an entry, or replaces the one with its key. */
  public Catalog with(CatalogEntry entry) {
    Catalog rest = without(entry.key());
    SortedTree<Link, CatalogEntry> links = rest.byLink;
    for (Link link : links(entry)) {
      links = links.with(link, entry);
    }
    return new Catalog(
        rest.byKey.with(entry.key(), entry),
        rest.byId.with(entry.id(), entry),
        links,
        version,
        rest.sizeBytes + entry.sizeBytes(),
        rest.queueCount + queues(entry));
  }

  /** Removes one entry, but not its children. */
  public Catalog without(CatalogKey key) {
    CatalogEntry entry = get(key);
    if (entry == null) {
      return this;
    }
    SortedTree<Link, CatalogEntry> links = byLink;
    for (Link link : links(entry)) {
      links = links.without(link);
    }
    return new Catalog(
        byKey.without(key),
        byId.without(entry.id()),
        links,
        version,
        sizeBytes - entry.sizeBytes(),
        queueCount - queues(entry));
  }

  public Catalog withVersion(long changed) {
    return new Catalog(byKey, byId, byLink, changed, sizeBytes, queueCount);
  }

  private List<CatalogEntry> linkedTo(long target) {
    return byLink.from(new Link(target, 0), link -> link.target == target);
  }

  private static List<Link> links(CatalogEntry entry) {
    List<Link> links = new ArrayList<>();
    entry.parents().forEach(parent -> links.add(new Link(parent, entry.id())));
    if (entry.topicId() != 0) {
      links.add(new Link(-entry.topicId(), entry.id()));
    }
    return links;
  }

  private static int queues(CatalogEntry entry) {
    return entry.key().kind() == CatalogKind.QUEUE ? 1 : 0;
  }
}
