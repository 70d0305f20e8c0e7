package dev.funes.cluster;

import java.nio.ByteBuffer;

/**
 * The catalog entry which says that all objects have their current form. Its value is the id of the
 * newest topic at that time.
 */
public final class MigrationMark {
  /** The kind is one that the previous release can store, and never lists. */
  private static final CatalogKey KEY = CatalogKind.SEMANTICS.key("migrated");

  private MigrationMark() {}

  public static boolean isIn(Catalog catalog) {
    return catalog.get(KEY) != null;
  }

  public static CatalogChange add(ClusterView view) {
    byte[] value = ByteBuffer.allocate(Long.BYTES).putLong(view.lastTopicId()).array();
    return CatalogChange.NONE.put(KEY, CatalogChange.ABSENT, value);
  }

  /**
   * Returns true if a key of the topic can be in several partitions. A topic from before the mark
   * may have been given more partitions without a record of it.
   */
  public static boolean mayHaveGrown(Topic topic, Catalog catalog) {
    CatalogEntry mark = catalog.get(KEY);
    boolean isOlder = mark == null || topic.topicId() <= ByteBuffer.wrap(mark.value()).getLong();
    return topic.mayHaveGrown() || (isOlder && topic.partitionCount() > 1);
  }
}
