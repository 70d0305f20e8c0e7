package dev.funes.broker.activity;

/**
 * Identifies one series of the history.
 *
 * @param id of the node, the topic or the Raft group; 0 for the cluster
 * @param group the consumer group if the scope is {@link Scope#LAG}, otherwise empty
 */
record SeriesKey(Scope scope, long id, String group, Measure measure) {
  /** What a figure describes. */
  enum Scope {
    CLUSTER,
    NODE,
    TOPIC,
    /** One consumer group in one topic. */
    LAG,
    RAFT_GROUP
  }

  /** What a figure measures. */
  enum Measure {
    PRODUCED_RECORDS("producedRecords"),
    PRODUCED_BYTES("producedBytes"),
    FETCHED_RECORDS("fetchedRecords"),
    FETCHED_BYTES("fetchedBytes"),
    ERRORS("errors"),
    /** 0 without appends. */
    PRODUCE_P99("produceP99Millis"),
    LAG_RECORDS("lagRecords"),
    /** Stored as a timestamp, which does not change while a group is stopped. */
    OLDEST_UNREAD("lagMillis"),
    COMMITTED_RECORDS("committedRecords"),
    /** NaN while the figures that depend on the scope are unknown, otherwise 0. */
    GAP("");

    /** The name in the API. */
    final String series;

    Measure(String series) {
      this.series = series;
    }
  }

  static SeriesKey of(Scope scope, long id, Measure measure) {
    return new SeriesKey(scope, id, "", measure);
  }

  SeriesKey with(Measure other) {
    return new SeriesKey(scope, id, group, other);
  }
}
