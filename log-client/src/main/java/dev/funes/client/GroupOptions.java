package dev.funes.client;

import java.time.Duration;

/**
 * Settings for a consumer's membership of its group. Immutable; create one with {@link #builder()}.
 * The methods of {@link Builder} describe each setting with its default and range.
 *
 * @param instanceId the identity of a static member; empty for a dynamic member
 * @param clientId a label shown in group descriptions
 * @param zone the member's location, for {@link Assignor#RACK}
 * @param assignor the partition assignment strategy
 * @param sessionTimeout how long the member may go without a heartbeat
 * @param rebalanceTimeout how long the member may take to release a revoked partition
 * @param pollIntervalMax the maximum time between polls
 * @param delivery when offsets are committed
 * @param commitInterval the minimum time between automatic commits
 */
public record GroupOptions(
    String instanceId,
    String clientId,
    String zone,
    Assignor assignor,
    Duration sessionTimeout,
    Duration rebalanceTimeout,
    Duration pollIntervalMax,
    Delivery delivery,
    Duration commitInterval) {
  /** The default settings. */
  public static final GroupOptions DEFAULTS = builder().build();

  private static final int NAME_CHARACTERS_MAX = 249;

  /**
   * Validates the settings.
   *
   * @throws IllegalArgumentException if a value is out of range; the message names the setting
   */
  public GroupOptions {
    name("instanceId", instanceId);
    name("clientId", clientId);
    name("zone", zone);
    within("sessionTimeout", sessionTimeout, Duration.ofSeconds(1), Duration.ofMinutes(30));
    within("rebalanceTimeout", rebalanceTimeout, Duration.ofSeconds(1), Duration.ofHours(1));
    within("pollIntervalMax", pollIntervalMax, Duration.ofSeconds(1), Duration.ofHours(24));
    within("commitInterval", commitInterval, Duration.ZERO, Duration.ofHours(1));
  }

  private static void name(String name, String value) {
    if (value.length() > NAME_CHARACTERS_MAX) {
      throw new IllegalArgumentException(
          "%s: length %d exceeds the limit of %d characters"
              .formatted(name, value.length(), NAME_CHARACTERS_MAX));
    }
  }

  private static void within(String name, Duration value, Duration min, Duration max) {
    if (value.compareTo(min) < 0 || value.compareTo(max) > 0) {
      throw new IllegalArgumentException(
          "%s: %d ms is not between %d and %d ms"
              .formatted(name, value.toMillis(), min.toMillis(), max.toMillis()));
    }
  }

  boolean isStatic() {
    return !instanceId.isEmpty();
  }

  GroupOptions withDelivery(Delivery other) {
    return new GroupOptions(
        instanceId,
        clientId,
        zone,
        assignor,
        sessionTimeout,
        rebalanceTimeout,
        pollIntervalMax,
        other,
        commitInterval);
  }

  /** Returns a builder with the default settings. */
  public static Builder builder() {
    return new Builder();
  }

  /**
   * Builds {@link GroupOptions}. Every setting has a default, and {@link #build()} checks the
   * ranges. Not thread-safe.
   */
  public static final class Builder {
    private String instanceId = "";
    private String clientId = "";
    private String zone = "";
    private Assignor assignor = Assignor.BALANCED;
    private Duration sessionTimeout = Duration.ofSeconds(10);
    private Duration rebalanceTimeout = Duration.ofSeconds(60);
    private Duration pollIntervalMax = Duration.ofMinutes(5);
    private Delivery delivery = Delivery.AT_LEAST_ONCE;
    private Duration commitInterval = Duration.ofSeconds(1);

    private Builder() {}

    /**
     * Makes the consumer a static member with this id, of at most 249 characters. A consumer that
     * joins with the same id takes over the member's partitions, so a restart within the session
     * timeout causes no rebalance. A static member does not leave the group when it is closed; its
     * session expires instead. The default is empty, for a dynamic member.
     */
    public Builder instanceId(String id) {
      instanceId = id;
      return this;
    }

    /** Sets a label of at most 249 characters for group descriptions. The default is empty. */
    public Builder clientId(String id) {
      clientId = id;
      return this;
    }

    /**
     * Sets the member's zone for {@link Assignor#RACK}, of at most 249 characters. The default is
     * empty, for an unknown zone.
     */
    public Builder zone(String name) {
      zone = name;
      return this;
    }

    /** Sets the assignment strategy. The default is {@link Assignor#BALANCED}. */
    public Builder assignor(Assignor choice) {
      assignor = choice;
      return this;
    }

    /**
     * Sets how long the coordinator waits for a heartbeat before it reassigns the member's
     * partitions, from 1 second to 30 minutes. The default is 10 seconds.
     */
    public Builder sessionTimeout(Duration timeout) {
      sessionTimeout = timeout;
      return this;
    }

    /**
     * Sets how long the member may take to release a revoked partition before it is removed from
     * the group, from 1 second to 1 hour. The default is 60 seconds. Partitions are released during
     * a poll, so this must exceed the time needed to process the records of one poll.
     */
    public Builder rebalanceTimeout(Duration timeout) {
      rebalanceTimeout = timeout;
      return this;
    }

    /**
     * Sets the maximum time between polls, from 1 second to 24 hours. After that the member stops
     * sending heartbeats, and its session expires. The default is 5 minutes.
     */
    public Builder pollIntervalMax(Duration interval) {
      pollIntervalMax = interval;
      return this;
    }

    /** Sets when offsets are committed. The default is {@link Delivery#AT_LEAST_ONCE}. */
    public Builder delivery(Delivery choice) {
      delivery = choice;
      return this;
    }

    /**
     * Sets the minimum time between automatic commits under {@link Delivery#AT_LEAST_ONCE}, from 0
     * (every poll) to 1 hour. The default is 1 second.
     */
    public Builder commitInterval(Duration interval) {
      commitInterval = interval;
      return this;
    }

    /**
     * Returns the options.
     *
     * @throws IllegalArgumentException if a value is out of range; the message names the setting
     */
    public GroupOptions build() {
      return new GroupOptions(
          instanceId,
          clientId,
          zone,
          assignor,
          sessionTimeout,
          rebalanceTimeout,
          pollIntervalMax,
          delivery,
          commitInterval);
    }
  }
}
