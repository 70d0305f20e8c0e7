package dev.funes.broker.queue.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.UnknownFieldSet;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.QueueAttributes;
import dev.funes.cluster.QueueTimeLimits;
import dev.funes.cluster.TopicName;
import dev.funes.filter.Filter;
import dev.funes.filter.InvalidFilterException;
import dev.funes.proto.v1.AlterQueueRequest;
import dev.funes.proto.v1.Author;
import dev.funes.proto.v1.CreateQueueRequest;
import dev.funes.proto.v1.DeadLetterPolicy;
import dev.funes.proto.v1.OverflowPolicy;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.QueueSettings;
import java.util.Map;
import java.util.stream.Stream;

/** The defaults and limits of a queue's definition. Checks throw {@link BrokerException}. */
public final class QueueRules {
  public static final long LEASE_MILLIS_MIN = QueueTimeLimits.LEASE_MILLIS_MIN;
  public static final long LEASE_MILLIS_MAX = QueueTimeLimits.LEASE_MILLIS_MAX;

  /** The value of a limit that is turned off. */
  public static final int NO_LIMIT = -1;

  static final long TTL_MILLIS_MAX = QueueTimeLimits.TTL_MILLIS_MAX;

  public static final long DELAY_MILLIS_MAX = QueueTimeLimits.DELAY_MILLIS_MAX;

  /** These attributes decide when the gateway deletes a queue, so only its creator sets them. */
  public static final String DECLARED_PREFIX = "gateway.";

  static final int PRIORITY_MAX = 255;
  static final int TARGET_BYTES_MAX = 1_024;
  static final int ROUTING_KEY_BYTES_MAX = 255;
  static final int ATTRIBUTES_MAX = 100;
  static final int ATTRIBUTE_BYTES_MAX = 16 << 10;

  /** The defaults that a stored definition leaves out. They are part of the stored format. */
  private static final QueueSettings POLICY_DEFAULTS =
      RetrySettings.DEFAULTS.toBuilder()
          .setPriorityMax(0)
          .setFairPriorities(false)
          .setLengthBytesMax(NO_LIMIT)
          .setOverflow(OverflowPolicy.OVERFLOW_POLICY_DROP_HEAD)
          .setKeepAtDeliveryLimit(false)
          .setKeepUnroutable(false)
          .setFair(false)
          .setProtect(false)
          .setHoldRetention(true)
          .setDeliveryRate(NO_LIMIT)
          .setDeliveryRatePerMinute(false)
          .mergeFrom(QueueDeduplication.DEFAULTS)
          .build();

  public static final QueueSettings DEFAULTS =
      POLICY_DEFAULTS.toBuilder()
          .setLeaseMillis(30_000)
          .setDeliveriesMax(10)
          .setTtlMillis(NO_LIMIT)
          .setOrderedByKey(false)
          .setFilter("")
          .setLengthMax(NO_LIMIT)
          .setDeadLetters(DeadLetterPolicy.newBuilder().setAction(DeadLetterPolicy.Action.KEEP))
          .setSingleActiveConsumer(false)
          .setDelayMillis(0)
          .build();

  private QueueRules() {}

  /** Checks everything but the settings. */
  public static void requireValid(CreateQueueRequest request) {
    requireName("name", request.getName());
    String problem = request.getTopic().isEmpty() ? null : TopicName.problem(request.getTopic());
    if (problem != null) {
      throw invalid("topic", problem);
    }
    require(
        request.getPartitionCount() >= 0,
        "partition_count",
        "be 1 or more, was " + request.getPartitionCount());
    requireAttributes(request.getAttributesMap());
    if (request.getSettings().hasStream()) {
      StreamRules.requireDeclared(request);
    }
    require(
        request.getStartOffsetsList().stream().allMatch(offset -> offset >= 0),
        "start_offsets",
        "be 0 or more");
    require(
        request.getStartOffsetsCount() == 0 || !request.getStartAtEnd(),
        "start_offsets",
        "be empty if start_at_end is set");
  }

  /** Returns the queue with the changes to its attributes, which it checks. */
  static Queue.Builder withAttributes(Queue queue, AlterQueueRequest request) {
    require(
        Stream.concat(
                request.getAttributesMap().keySet().stream(),
                request.getRemovedAttributesList().stream())
            .noneMatch(name -> name.startsWith(DECLARED_PREFIX)),
        "attributes",
        "not change those whose names start with " + DECLARED_PREFIX);
    Queue.Builder changed = queue.toBuilder();
    request.getRemovedAttributesList().forEach(changed::removeAttributes);
    requireAttributes(changed.putAllAttributes(request.getAttributesMap()).getAttributesMap());
    return changed;
  }

  /** Replaces the author if the settings of a request have a dead-letter policy. */
  static Queue.Builder withAuthor(Queue.Builder queue, QueueSettings given, Author author) {
    if (!given.hasDeadLetters()) {
      return queue;
    }
    DeadLetterPolicy.Action action = given.getDeadLetters().getAction();
    boolean forwards =
        action == DeadLetterPolicy.Action.TO_QUEUE || action == DeadLetterPolicy.Action.TO_EXCHANGE;
    return forwards && !author.getPrincipal().isEmpty()
        ? queue.setDeadLetterAuthor(author)
        : queue.clearDeadLetterAuthor();
  }

  private static void requireAttributes(Map<String, String> attributes) {
    require(
        attributes.size() <= ATTRIBUTES_MAX,
        "attributes",
        "have at most %d entries, has %d".formatted(ATTRIBUTES_MAX, attributes.size()));
    int bytes =
        attributes.entrySet().stream()
            .mapToInt(each -> bytes(each.getKey()) + bytes(each.getValue()))
            .sum();
    requireBytes("attributes", bytes, ATTRIBUTE_BYTES_MAX);
  }

  static void requireName(String field, String name) {
    String problem = TopicName.problem(name);
    if (problem != null) {
      throw invalid(field, problem.replaceFirst("^topic", "queue"));
    }
  }

  /** Returns the settings with those that are present in a request, which it checks. */
  public static QueueSettings override(QueueSettings settings, QueueSettings given) {
    QueueSettings.Builder merged = settings.toBuilder().mergeFrom(given).clearDiscardExpired();
    if (given.hasDeadLetters()) {
      merged.setDeadLetters(checked(withKeptKey(given.getDeadLetters(), settings)));
    }
    merged.getDeadLettersBuilder().setDiscardExpired(discardsExpired(settings, given));
    long lease = merged.getLeaseMillis();
    require(
        lease >= LEASE_MILLIS_MIN && lease <= LEASE_MILLIS_MAX,
        "lease_millis",
        "be %d to %d (365 days), was %d".formatted(LEASE_MILLIS_MIN, LEASE_MILLIS_MAX, lease));
    requireDelay("delay_millis", merged.getDelayMillis());
    RetrySettings.requireValid(merged.build());
    if (merged.hasStream()) {
      StreamRules.requireValid(merged.build());
    }
    requireLimit("deliveries_max", merged.getDeliveriesMax(), 1);
    requireLimit("length_max", merged.getLengthMax(), 0);
    requireLimit("length_bytes_max", merged.getLengthBytesMax(), 0);
    int rate = merged.getDeliveryRate();
    require(
        rate >= NO_LIMIT && rate <= QueueAttributes.DELIVERY_RATE_MAX,
        "delivery_rate",
        "be 0 to %d, or -1 for no limit, was %d"
            .formatted(QueueAttributes.DELIVERY_RATE_MAX, rate));
    if (rate <= 0 || (given.hasDeliveryRate() && !given.hasDeliveryRatePerMinute())) {
      merged.setDeliveryRatePerMinute(false);
    }
    QueueDeduplication.requireValid(merged.build());
    if (merged.getOverflow() == OverflowPolicy.UNRECOGNIZED) {
      throw invalid("overflow", "overflow " + merged.getOverflowValue() + " is unknown");
    }
    requirePriorities(merged.build());
    require(
        merged.getOverflow() != OverflowPolicy.OVERFLOW_POLICY_REJECT_AND_DEAD_LETTER
            || merged.getDeadLetters().getAction() != DeadLetterPolicy.Action.KEEP,
        "overflow",
        "not make dead letters unless they have a target, because a queue cannot keep a message that it rejects");
    requireLimit("ttl_millis", merged.getTtlMillis(), 0);
    require(
        merged.getTtlMillis() <= TTL_MILLIS_MAX,
        "ttl_millis",
        "be at most %d (100 years), was %d".formatted(TTL_MILLIS_MAX, merged.getTtlMillis()));
    if (!given.getFilter().isEmpty()) {
      try {
        require(
            !Filter.compile(given.getFilter()).readsSearchText(),
            "filter",
            "not use search_text; a queue can use key, value and json");
      } catch (InvalidFilterException e) {
        throw invalid("filter", "filter " + e.getMessage());
      }
    }
    // A field of a newer client would be stored unchecked, and take effect after an upgrade.
    return merged.setUnknownFields(UnknownFieldSet.getDefaultInstance()).build();
  }

  private static DeadLetterPolicy withKeptKey(DeadLetterPolicy given, QueueSettings settings) {
    DeadLetterPolicy current = settings.getDeadLetters();
    boolean keeps =
        given.getKeepRoutingKey()
            && given.getAction() == DeadLetterPolicy.Action.TO_EXCHANGE
            && !given.hasRoutingKey()
            && current.hasRoutingKey();
    return keeps ? given.toBuilder().setRoutingKey(current.getRoutingKey()).build() : given;
  }

  private static boolean discardsExpired(QueueSettings settings, QueueSettings given) {
    if (given.hasDiscardExpired()) {
      return given.getDiscardExpired();
    }
    boolean keeps = !given.hasDeadLetters() || given.getDeadLetters().getKeepDiscardExpired();
    return given.getDeadLetters().getDiscardExpired()
        || (keeps && settings.getDeadLetters().getDiscardExpired());
  }

  /** The stored state of a queue depends on the order in which it delivers. */
  public static void requireSameOrder(QueueSettings before, QueueSettings after) {
    requireUnchanged(
        "stream",
        before.hasStream() == after.hasStream() && before.getStream().equals(after.getStream()));
    requireUnchanged("ordered_by_key", before.getOrderedByKey() == after.getOrderedByKey());
    requireUnchanged("priority_max", before.getPriorityMax() == after.getPriorityMax());
    requireUnchanged("fair_priorities", before.getFairPriorities() == after.getFairPriorities());
    requireUnchanged("fair", before.getFair() == after.getFair());
  }

  /** Returns the stored form, which leaves out the policies that have their defaults. */
  public static QueueSettings toStored(QueueSettings settings) {
    QueueSettings.Builder stored = settings.toBuilder();
    POLICY_DEFAULTS
        .getAllFields()
        .forEach((field, value) -> {
          if (settings.getField(field).equals(value)) {
            stored.clearField(field);
          }
        });
    return stored.build();
  }

  /** Like the other method. It stores a choice that differs from the default of this queue. */
  static QueueSettings toStored(Queue queue) {
    QueueSettings stored = toStored(queue.getSettings());
    return keepsByDefault(queue)
        ? stored.toBuilder()
            .setKeepAtDeliveryLimit(queue.getSettings().getKeepAtDeliveryLimit())
            .build()
        : stored;
  }

  /** Returns the settings of a stored definition, with those that it leaves out. */
  static QueueSettings fromStored(Queue stored) {
    QueueSettings settings = fromStored(stored.getSettings());
    return !stored.getSettings().hasKeepAtDeliveryLimit() && keepsByDefault(stored)
        ? settings.toBuilder().setKeepAtDeliveryLimit(true).build()
        : settings;
  }

  /**
   * True if an absent keep_at_delivery_limit is not a user's choice: the queue was declared as a
   * classic queue, or discards dead letters without having a delivery limit, like those of SQS.
   */
  private static boolean keepsByDefault(Queue queue) {
    QueueSettings settings = queue.getSettings();
    if (settings.hasStream() || queue.getInternal()) {
      return false;
    }
    return QueueAttributes.isDeclared(queue)
        ? !queue.containsAttributes(QueueAttributes.QUORUM)
        : settings.getDeadLetters().getAction() == DeadLetterPolicy.Action.DISCARD
            && settings.getDeliveriesMax() == NO_LIMIT;
  }

  static QueueSettings fromStored(QueueSettings stored) {
    return POLICY_DEFAULTS.toBuilder().mergeFrom(stored).build();
  }

  private static void requireUnchanged(String field, boolean unchanged) {
    if (!unchanged) {
      throw invalid(field, field + " cannot be changed; create a new queue");
    }
  }

  private static void requirePriorities(QueueSettings settings) {
    int max = settings.getPriorityMax();
    require(
        max >= 0 && max <= PRIORITY_MAX,
        "priority_max",
        "be 0 to %d, was %d".formatted(PRIORITY_MAX, max));
    require(
        max == 0 || !settings.getFairPriorities(),
        "priority_max",
        "be 0 if fair_priorities is set");
    require(
        !settings.getOrderedByKey() || (max == 0 && !settings.getFairPriorities()),
        "ordered_by_key",
        "not be combined with priorities, which reorder the records of a key");
  }

  private static DeadLetterPolicy checked(DeadLetterPolicy policy) {
    DeadLetterPolicy.Builder checked = DeadLetterPolicy.newBuilder().setTarget(policy.getTarget());
    switch (policy.getAction()) {
      case ACTION_UNSPECIFIED, KEEP, DISCARD ->
          require(
              policy.getTarget().isEmpty(),
              "dead_letters.target",
              "be empty unless the action is TO_QUEUE or TO_EXCHANGE");
      case TO_QUEUE -> requireName("dead_letters.target", policy.getTarget());
      // The exchange may be declared later. The empty name is the default exchange.
      case TO_EXCHANGE ->
          requireBytes("dead_letters.target", bytes(policy.getTarget()), TARGET_BYTES_MAX);
      case UNRECOGNIZED ->
          throw invalid(
              "dead_letters.action",
              "dead_letters.action " + policy.getActionValue() + " is unknown");
    }
    if (policy.hasRoutingKey()) {
      require(
          policy.getAction() == DeadLetterPolicy.Action.TO_EXCHANGE,
          "dead_letters.routing_key",
          "be absent unless the action is TO_EXCHANGE");
      requireBytes(
          "dead_letters.routing_key", bytes(policy.getRoutingKey()), ROUTING_KEY_BYTES_MAX);
      checked.setRoutingKey(policy.getRoutingKey());
    }
    boolean unspecified = policy.getAction() == DeadLetterPolicy.Action.ACTION_UNSPECIFIED;
    return checked
        .setAction(unspecified ? DeadLetterPolicy.Action.KEEP : policy.getAction())
        .build();
  }

  static void requireDelay(String field, long millis) {
    require(
        millis >= 0 && millis <= DELAY_MILLIS_MAX,
        field,
        "be 0 to %d (365 days), was %d".formatted(DELAY_MILLIS_MAX, millis));
  }

  static void requireLimit(String field, long value, long min) {
    require(
        value >= min || value == NO_LIMIT,
        field,
        "be %d or more, or -1 for no limit, was %d".formatted(min, value));
  }

  private static void requireBytes(String field, int bytes, int max) {
    require(bytes <= max, field, "have at most %d bytes, has %d".formatted(max, bytes));
  }

  static void require(boolean holds, String field, String rule) {
    if (!holds) {
      throw invalid(field, field + " must " + rule);
    }
  }

  private static int bytes(String text) {
    return text.getBytes(UTF_8).length;
  }

  static BrokerException invalid(String field, String message) {
    return new BrokerException(BrokerErrors.invalid(field, message));
  }
}
