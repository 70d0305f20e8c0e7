package dev.funes.cluster;

/** The type of a {@link Catalog} entry. */
public enum CatalogKind {
  QUEUE(1),
  EXCHANGE(2),
  BINDING(3),
  /** The tasks that move the messages of one queue. */
  MOVE_TASKS(9),
  TAP(4),
  /** An entry of the schema registry. */
  SCHEMA(10),
  /** The semantics of a subject or schema, or the {@link MigrationMark}. */
  SEMANTICS(30),
  /** See {@link Catalog#claim}. It has no value, and does not count as a use of its topic. */
  TOPIC_CLAIM(11),
  /** The configs of a Kafka share group. */
  SHARE_GROUP(5),
  /** Marks the topic of this name as a mirror. */
  MIRROR(12),
  /** The progress of a mirror. */
  MIRROR_REPORT(13),
  /** A policy or an operator policy. */
  POLICY(15),
  /** The origin of a former mirror. It does not count as a use of its topic. */
  PROMOTION(14),
  /** See {@link DeletedTopic}. */
  DELETED_TOPIC(25),
  /** The settings of a virtual host. */
  VIRTUAL_HOST(20),
  /** A console session from single sign-on. */
  CONSOLE_SESSION(40),
  /**
   * A queue whose restore is not finished. It owns rows, but does not count as a use of its topic.
   * Requires {@link FeatureLevel#RESTORED_STATE}.
   */
  QUEUE_RESTORE(41),
  /**
   * A change of its topic that is being checked, and fails without this entry. It has no value, and
   * does not count as a use of the topic. Requires {@link FeatureLevel#KEPT_MESSAGES}.
   */
  TOPIC_LOCK(60),
  /**
   * A removed binding that still applies to the records that wait in the topic of an exchange.
   * Requires {@link FeatureLevel#KEPT_MESSAGES}.
   */
  FORMER_BINDING(61),
  /**
   * The progress of a replay into its topic. It does not count as a use of the topic. Requires
   * {@link FeatureLevel#COPY_PROGRESS}.
   */
  COPY_PROGRESS(62);

  private final byte code;

  CatalogKind(int code) {
    this.code = (byte) code;
  }

  /** The number that is stored. It is never reused. */
  public byte code() {
    return code;
  }

  public CatalogKey key(String name) {
    return new CatalogKey(this, name);
  }
}
