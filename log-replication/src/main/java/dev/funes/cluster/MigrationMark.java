package dev.funes.cluster;

import java.nio.ByteBuffer;

/**
 * The catalog entry which says that all objects have their current form. Its value is the id of the
 * newest topic that may have been given more partitions without a record of it, or 0.
 */
public final class MigrationMark {
  /** The kind is one that the previous release can store, and never lists. */
  public static final CatalogKey KEY = CatalogKind.SEMANTICS.key("migrated");

  private MigrationMark() {}

  public static boolean isIn(Catalog catalog) {
    return catalog.get(KEY) != null;
  }

  public static CatalogChange add(long lastUnrecordedTopicId) {
    byte[] value = ByteBuffer.allocate(Long.BYTES).putLong(lastUnrecordedTopicId).array();
    return CatalogChange.NONE.put(KEY, CatalogChange.ABSENT, value);
  }

  /** Returns the topic with {@link Topic#mayHaveGrown} set if its history is unknown. */
  public static Topic withGrowth(Topic topic, Catalog catalog) {
    CatalogEntry mark = catalog.get(KEY);
    boolean isUnknown = mark != null && topic.topicId() <= ByteBuffer.wrap(mark.value()).getLong();
    return isUnknown && topic.partitionCount() > 1 ? topic.asGrown() : topic;
  }
}
