package dev.funes.broker;

import dev.funes.security.Resource;
import dev.funes.security.ResourceType;
import java.util.regex.Pattern;

/** The topics, queues and transactional ids that only nodes use. No access rule applies to them. */
public final class InternalNames {
  /** These topics carry the messages of all exclusive queues of a node. */
  public static final String TOPIC_PREFIX = "funes.inbox.";

  /** These queues route the records that were written directly to the topic of an exchange. */
  public static final String QUEUE_PREFIX = "funes.route.";

  /** With these ids, nodes commit the transactions of JMS, AMQP and STOMP clients. */
  public static final String TRANSACTION_PREFIX = "funes.commit.";

  private static final Pattern ROUTER = Pattern.compile(Pattern.quote(QUEUE_PREFIX) + "[0-9]+");

  private InternalNames() {}

  /** Returns the queue that routes the records of the exchange with this catalog id. */
  public static String router(long exchangeId) {
    return QUEUE_PREFIX + exchangeId;
  }

  /** False also for the internal queue of a subscribed URL. */
  public static boolean isRouter(String queue) {
    return ROUTER.matcher(queue).matches();
  }

  public static boolean contains(Resource resource) {
    return (resource.type() == ResourceType.TOPIC && resource.name().startsWith(TOPIC_PREFIX))
        || (resource.type() == ResourceType.GROUP && resource.name().startsWith(QUEUE_PREFIX))
        || (resource.type() == ResourceType.TRANSACTIONAL_ID
            && resource.name().startsWith(TRANSACTION_PREFIX));
  }
}
