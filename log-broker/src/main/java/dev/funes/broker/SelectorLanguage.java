package dev.funes.broker;

import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.Record;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * JMS selectors, for the leaders of queues. The AMQP listener implements it, because it knows the
 * fields of a message. Thread-safe.
 */
public interface SelectorLanguage {
  /** The decoded fields of a message. */
  interface Fields {
    /** As a selector sees it. */
    @Nullable String correlationId();

    /** True if the message ends its group, as one with {@code JMSXGroupSeq = -1} does. */
    default boolean endsGroup() {
      return false;
    }
  }

  /** A compiled selector. No message makes it fail. */
  interface Selector {
    boolean matches(Fields message);

    /** If not empty, a matching message has one of these correlation ids. */
    Set<String> correlationIds();
  }

  /** Throws INVALID_ARGUMENT. */
  Selector compile(String selector);

  /**
   * Returns what a selector sees of a record.
   *
   * @param deliveries how often the record has been delivered before
   */
  Fields decode(Record record, int deliveries);

  /** Returns the selector that the queue of a durable or shared subscription stores, if any. */
  default Optional<Selector> ofSubscription(Queue queue) {
    return Optional.empty();
  }

  /** Throws INVALID_ARGUMENT if the AMQP listener is not on the class path. */
  static SelectorLanguage installed() {
    final class Loaded {
      static final Optional<SelectorLanguage> LANGUAGE =
          ServiceLoader.load(SelectorLanguage.class, SelectorLanguage.class.getClassLoader())
              .findFirst();
    }
    return Loaded.LANGUAGE.orElseThrow(() ->
        new BrokerException(
            BrokerErrors.invalid("selector", "selectors need the module of the AMQP listener")));
  }
}
