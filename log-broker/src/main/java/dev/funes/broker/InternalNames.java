package dev.funes.broker;

import dev.funes.security.Resource;
import dev.funes.security.ResourceType;

/** The topics and queues that only nodes use. No access rule applies to them. */
public final class InternalNames {
  /** These topics carry the messages of all exclusive queues of a node. */
  public static final String TOPIC_PREFIX = "funes.inbox.";

  /** These queues route the records that were written directly to the topic of an exchange. */
  public static final String QUEUE_PREFIX = "funes.route.";

  private InternalNames() {}

  public static boolean contains(Resource resource) {
    return (resource.type() == ResourceType.TOPIC && resource.name().startsWith(TOPIC_PREFIX))
        || (resource.type() == ResourceType.GROUP && resource.name().startsWith(QUEUE_PREFIX));
  }
}
