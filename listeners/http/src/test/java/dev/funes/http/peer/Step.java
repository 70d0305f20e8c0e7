package dev.funes.http.peer;

import java.util.Comparator;
import java.util.List;
import java.util.Map;

/** An operation that both brokers run. Queue names start with q, and other names are exchanges. */
sealed interface Step {
  /** The worker channels are numbered from 0. This one is the last, and uses transactions. */
  int TRANSACTIONAL = 2;

  /** The only time to live besides 0 that ends during a scenario. */
  int SHORT_TTL_MILLIS = 5;

  /** A limit or time to live that no scenario reaches. */
  int UNREACHED = 3_600_000;

  record DeclareExchange(String name, String type, Map<String, Object> arguments) implements Step {}

  record DeleteExchange(String name, boolean ifUnused) implements Step {}

  record DeclareQueue(String name, boolean exclusive, Map<String, Object> arguments)
      implements Step {
    boolean isQuorum() {
      return "quorum".equals(arguments.get("x-queue-type"));
    }
  }

  record DeleteQueue(String name, boolean ifUnused, boolean ifEmpty) implements Step {}

  record Bind(String source, String destination, String key, Map<String, Object> arguments)
      implements Step {
    boolean isToQueue() {
      return destination.startsWith("q");
    }
  }

  record Unbind(Bind binding) implements Step {}

  /** The kind is {@code policies} or {@code operator-policies}. */
  record PutPolicy(
      String kind,
      String name,
      String pattern,
      String applyTo,
      int priority,
      Map<String, Object> definition)
      implements Step {}

  record DeletePolicy(String kind, String name) implements Step {}

  /** A mandatory message. The priority and the expiration may be null. */
  record Publish(
      String body,
      String exchange,
      String key,
      Integer priority,
      Integer expiration,
      Map<String, Object> headers)
      implements Step {
    /** Starts the body of a message with BCC. */
    static final String BLIND = "b";

    static final int BODY_BYTES_MAX = 10;
  }

  record Get(int channel, String queue, boolean autoAck) implements Step {}

  record Consume(int channel, String queue, int prefetch, boolean autoAck) implements Step {}

  record Cancel(String queue) implements Step {}

  /** Several deliveries must be the oldest of their channel. They are settled with one method. */
  record Settle(int channel, Settlement settlement, List<DeliveryId> deliveries) implements Step {}

  record Transaction(List<Publish> publishes, List<Settle> settlements, boolean commit)
      implements Step {}

  record Recover(int channel) implements Step {}

  record CloseChannel(int channel) implements Step {}

  record Purge(String queue) implements Step {}

  enum Settlement {
    ACK,
    NACK,
    NACK_REQUEUE,
    REJECT,
    REJECT_REQUEUE;

    boolean requeues() {
      return this == NACK_REQUEUE || this == REJECT_REQUEUE;
    }
  }

  /** Names a delivery on both brokers, whose tags differ if queues deliver at the same time. */
  record DeliveryId(int step, String queue, int index) implements Comparable<DeliveryId> {
    private static final Comparator<DeliveryId> ORDER =
        Comparator.comparingInt(DeliveryId::step)
            .thenComparing(DeliveryId::queue)
            .thenComparingInt(DeliveryId::index);

    @Override
    public int compareTo(DeliveryId other) {
      return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
      return queue + "@" + step + "." + index;
    }
  }
}
