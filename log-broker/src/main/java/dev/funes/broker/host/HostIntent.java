package dev.funes.broker.host;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a client is doing. RabbitMQ's permissions depend on it, and on names that a hash hides until
 * they are declared.
 *
 * @param names the queues and exchanges that the client has named. The first is the subject
 * @param bindingKey null except for a binding
 */
public record HostIntent(Kind kind, List<String> names, @Nullable String bindingKey) {
  public static final HostIntent NONE = of(Kind.USE);

  /** The tasks whose permissions differ from those of the access rules. */
  public enum Kind {
    USE,
    /** The names are those of the queue and, if it has one, of its dead-letter exchange. */
    DECLARE_QUEUE,
    /**
     * Only its declarer can read a transient queue, so the declaration needs that permission too.
     */
    DECLARE_TRANSIENT_QUEUE,
    /** The names are those of the source and the destination. An alternate exchange counts too. */
    BIND,
    /** A binding that ends with its transient queue, and therefore follows the permission. */
    BIND_TRANSIENT_QUEUE,
    /** See {@link HostIntent#subscription}. */
    SUBSCRIBE
  }

  /** RabbitMQ would declare, bind and consume one of the queues for a topic subscriber. */
  public static HostIntent subscription(String exchange, List<String> queues) {
    return new HostIntent(
        Kind.SUBSCRIBE, Stream.concat(Stream.of(exchange), queues.stream()).toList(), null);
  }

  public static HostIntent of(Kind kind, String... names) {
    return new HostIntent(kind, List.of(names), null);
  }
}
