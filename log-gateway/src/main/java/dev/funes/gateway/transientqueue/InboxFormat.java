package dev.funes.gateway.transientqueue;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.broker.InternalNames;
import dev.funes.record.Header;
import java.util.Collection;

/**
 * The format of an inbox: the topic through which messages reach the transient queues of one node.
 * It has one partition, and the last header of each record lists the queues that the record is for.
 */
public final class InboxFormat {
  /** The most queues that one record should name. */
  public static final int QUEUES_MAX = 1_000;

  static final String QUEUES_HEADER = "funes-taps";

  private InboxFormat() {}

  public static String topic(int node) {
    return InternalNames.TOPIC_PREFIX + node;
  }

  /** Returns the header that must be the last of the record. */
  public static Header header(Collection<String> queueIds) {
    return new Header(QUEUES_HEADER, String.join(",", queueIds).getBytes(UTF_8));
  }
}
