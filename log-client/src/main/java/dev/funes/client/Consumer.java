package dev.funes.client;

import dev.funes.proto.v1.JoinGroup;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reads records from partitions and commits offsets for a consumer group.
 *
 * <p>With {@link #subscribe}, the consumer joins its group, which assigns each partition to one
 * member. With {@link #assign}, the application chooses the partitions and commits explicitly. The
 * two modes cannot be mixed.
 *
 * <p>The consumer prefetches up to {@link ClientConfig#prefetchBytes()}. If a fetch fails, it
 * reconnects, to another node if necessary, and resumes at its position. It retries for up to
 * {@link ClientConfig#deliveryTimeout()}.
 *
 * <p>Not thread-safe, except for {@link #wakeup()}.
 */
public final class Consumer implements AutoCloseable {
  private static final Duration LISTEN_POLL = Duration.ofSeconds(1);

  private final ClientConfig config;
  private final GroupOptions options;
  private final NodeConnections connections;
  private final Admin admin;
  private final StandaloneGroupOffsets offsets;
  private final ReadPositions positions;
  private final Fetcher fetcher;
  private final FollowedTopics followed;
  private final PollLoop polls;
  private @Nullable ConsumerMembership membership;

  private Consumer(
      ClientConfig config, @Nullable String group, GroupOptions options, WaitListener waits) {
    this.config = config;
    this.options = options;
    this.connections = new NodeConnections(config, System::nanoTime, waits);
    this.admin = Admin.over(connections, config);
    this.positions = new ReadPositions(admin, group);
    this.offsets = new StandaloneGroupOffsets(admin, positions, group);
    this.fetcher = new Fetcher(config, connections, positions, admin);
    this.followed = new FollowedTopics(TopicLookup.over(connections, config), fetcher::wake);
    this.polls = new PollLoop(fetcher, positions, followed, waits);
  }

  /**
   * Creates a consumer with the default {@link GroupOptions}. It connects on first use.
   *
   * @param group the consumer group, or null for a consumer that neither subscribes nor commits
   */
  public static Consumer open(ClientConfig config, @Nullable String group) {
    return new Consumer(config, group, GroupOptions.DEFAULTS, WaitListener.NONE);
  }

  /** Creates a consumer with the given group membership settings. It connects on first use. */
  public static Consumer open(ClientConfig config, String group, GroupOptions options) {
    return open(config, group, options, WaitListener.NONE);
  }

  /**
   * Like {@link #open(ClientConfig, String, GroupOptions)}, and reports what the consumer is
   * waiting for.
   *
   * @param group the consumer group, or null for a consumer that neither subscribes nor commits
   */
  public static Consumer open(
      ClientConfig config, @Nullable String group, GroupOptions options, WaitListener waits) {
    return new Consumer(config, group, options, waits);
  }

  /** Calls {@link #subscribe(Subscription, RebalanceListener)} without a listener. */
  public void subscribe(Subscription subscription) {
    subscribe(subscription, new RebalanceListener() {});
  }

  /**
   * Joins the consumer group, or replaces the current subscription. This method does not block;
   * assignments take effect during {@link #poll}. If the member's session expires, the consumer
   * rejoins automatically.
   *
   * <p>A newly assigned partition starts at the group's committed offset. Without one, it starts at
   * the end of the log if {@link ClientConfig#offsetReset()} is END, and otherwise at the start.
   *
   * @param listener notified of assignment changes; ignored if the consumer is already subscribed
   * @throws IllegalStateException if the consumer has no group, or has manually assigned partitions
   */
  public void subscribe(Subscription subscription, RebalanceListener listener) {
    JoinGroup join = ToProto.join(offsets.groupName(), subscription, options);
    if (membership != null) {
      membership.session().resubscribe(join);
      return;
    }
    if (!positions.isEmpty()) {
      throw new IllegalStateException(
          "cannot subscribe() while partitions are assigned manually with assign()");
    }
    CoordinatorStream session =
        new CoordinatorStream(connections, config, options, join, fetcher::wake);
    membership =
        new ConsumerMembership(this, session, config, options, listener, positions, fetcher);
    fetcher.waitForTopics(true);
    session.start();
  }

  /**
   * Waits until the group has accepted this member. Calling it is optional: without it, {@link
   * #poll} returns no records until then, and fails only after {@link
   * ClientConfig#deliveryTimeout()}.
   *
   * @throws FunesException if the join is rejected, or no coordinator responds within the timeout
   * @throws IllegalStateException if the consumer is not subscribed
   */
  public void awaitJoined(Duration timeout) {
    if (membership == null) {
      throw new IllegalStateException(
          "awaitJoined() requires a subscription; call subscribe() first");
    }
    membership.awaitJoined(timeout);
  }

  /**
   * Ends the subscription. Commits and leaves the group in the same way as {@link #close()}, but
   * keeps the consumer open. Has no effect if the consumer is not subscribed.
   */
  public void unsubscribe() {
    try {
      if (membership != null) {
        membership.close();
      }
    } finally {
      membership = null; // Cleared last, because the listener may still commit.
      fetcher.waitForTopics(false);
    }
  }

  /** Returns the member id assigned by the group, or an empty string if not a member. */
  public String memberId() {
    return membership == null ? "" : membership.session().memberId();
  }

  /** Returns the generation of the last assignment that this member applied, or 0 if none. */
  public long generation() {
    return membership == null ? 0 : membership.commits().generation();
  }

  /** Returns true if the consumer group is paused, in which case polls return no records. */
  public boolean isPaused() {
    return membership != null && membership.isPaused();
  }

  /**
   * Returns the partitions of a topic in ascending order. Sends a request to the cluster.
   *
   * @throws FunesException UNKNOWN_TOPIC
   */
  public List<TopicPartition> partitions(String topic) {
    return followed.list(topic, admin.topic(topic).partitionCount());
  }

  /**
   * Replaces the set of partitions to read, and clears any stop offsets. Partitions that were
   * already assigned keep their positions. The others start at the group's committed offset, or at
   * the start of the log if there is none.
   *
   * <p>If the set has all the partitions that {@link #partitions} returned for a topic, later polls
   * also assign those that are added to the topic, unless the read has stop offsets.
   *
   * @throws IllegalStateException if the consumer is subscribed
   */
  public void assign(Collection<TopicPartition> partitions) {
    requireManual("assign()");
    boolean wasBounded = positions.isBounded();
    positions.assign(partitions);
    followed.assigned(positions.partitions());
    if (wasBounded) {
      fetcher.restart();
    } else {
      fetcher.reassigned();
    }
  }

  private void requireManual(String what) {
    if (membership != null) {
      throw new IllegalStateException(
          what + " cannot be used while subscribed; call unsubscribe() first");
    }
  }

  /** Returns a snapshot of the partitions currently assigned to this consumer. */
  public Set<TopicPartition> assignment() {
    return positions.partitions();
  }

  /**
   * Sets the offset of the next record to read from a partition.
   *
   * @throws IllegalArgumentException if the partition is not assigned or the offset is negative
   */
  public void seek(TopicPartition partition, long offset) {
    if (offset < 0) {
      throw new IllegalArgumentException("offset: " + offset + " is negative");
    }
    positions.of(partition).seek(offset);
    fetcher.moved(partition);
  }

  /**
   * Seeks to the log start offset. The offsets are looked up when they are first needed.
   *
   * @throws IllegalArgumentException if a partition is not assigned
   */
  public void seekToBeginning(Collection<TopicPartition> partitions) {
    seekTo(partitions, new LogPosition.Start());
  }

  /**
   * Seeks to the {@link LogPosition.End end}. The offsets are looked up immediately, so the
   * consumer reads every record written after this method returns.
   *
   * @throws IllegalArgumentException if a partition is not assigned
   */
  public void seekToEnd(Collection<TopicPartition> partitions) {
    seekTo(partitions, new LogPosition.End());
    positions.resolve(); // Now, not at the next poll.
  }

  /**
   * Seeks to the first record with a timestamp at or after the given one, or to the end if there is
   * none. The offsets are looked up when they are first needed.
   *
   * @param timestampMillis the timestamp in epoch milliseconds
   * @throws IllegalArgumentException if a partition is not assigned
   */
  public void seekToTimestamp(Collection<TopicPartition> partitions, long timestampMillis) {
    seekTo(partitions, new LogPosition.Timestamp(timestampMillis));
  }

  /**
   * Seeks every assigned partition to the group's committed offset, or to the start of the log if
   * there is none. Call it after a {@link Transaction} was aborted, to read its input again. If an
   * open transaction holds offsets of these partitions, this method waits for it to end, for up to
   * {@link ClientConfig#requestTimeout()}.
   *
   * @throws IllegalStateException if the consumer has no group
   */
  public void seekToCommitted() {
    Map<TopicPartition, Long> committed = offsets.stable();
    for (TopicPartition partition : positions.partitions()) {
      Long offset = committed.get(partition);
      if (offset == null) {
        seekToBeginning(List.of(partition));
      } else {
        seek(partition, offset);
      }
    }
  }

  private void seekTo(Collection<TopicPartition> partitions, LogPosition place) {
    for (TopicPartition partition : partitions) {
      positions.of(partition).seek(place);
      fetcher.moved(partition);
    }
  }

  /**
   * Returns the offset at which reading continues. It also passes offsets that have no record, such
   * as transaction markers. May block to look it up in the cluster.
   *
   * @throws IllegalArgumentException if the partition is not assigned
   */
  public long position(TopicPartition partition) {
    ReadPosition position = positions.of(partition);
    positions.resolve();
    return position.offset();
  }

  /**
   * Returns the next records as soon as any are available. Records of one partition are in offset
   * order. Returns an empty list if the timeout expires, {@link #wakeup()} is called, or {@link
   * #atEnd()} is true.
   *
   * <p>For a subscribed consumer, this method also applies assignment changes, calls the {@link
   * RebalanceListener}, and commits as {@link GroupOptions#delivery()} specifies. Call it at least
   * once per {@link GroupOptions#pollIntervalMax()}.
   *
   * @throws OffsetOutOfRangeException under {@link OffsetReset#ERROR}, if a position is outside the
   *     log or its topic was deleted and re-created; the position is unchanged until you seek
   * @throws FunesException MEMBER_KICKED or MEMBER_REPLACED if the member was removed from the
   *     group; CLOSED if the consumer is closed; TIMEOUT if the thread is interrupted; another code
   *     if a fetch fails permanently or for longer than {@link ClientConfig#deliveryTimeout()}
   */
  public List<ConsumedRecord> poll(Duration timeout) {
    List<ConsumedRecord> records = polls.next(membership, timeout);
    return records == null ? List.of() : records;
  }

  /**
   * Polls on the calling thread and passes the records to the listener, until {@link #wakeup()} is
   * called or {@link #atEnd()} is true.
   *
   * @throws FunesException for the same reasons as {@link #poll}
   */
  public void listen(RecordListener listener) {
    while (true) {
      List<ConsumedRecord> records = polls.next(membership, LISTEN_POLL);
      if (records == null) {
        return;
      }
      if (!records.isEmpty()) {
        listener.onRecords(records);
      } else if (atEnd()) {
        return;
      }
    }
  }

  /**
   * Makes the current {@link #poll} or {@link #listen} call return, or the next one if none is in
   * progress. Any thread may call this method.
   */
  public void wakeup() {
    polls.wakeup();
  }

  /**
   * Limits reading to the records that are in the assigned partitions now, as {@link Admin#end}
   * does. The next call to {@link #assign} removes the limit.
   *
   * @return the end offsets
   * @throws FunesException TIMEOUT if an open transaction hides some of those records for too long
   * @throws OffsetOutOfRangeException under {@link OffsetReset#ERROR}, if a topic that was being
   *     read has been deleted and re-created
   * @throws IllegalStateException if the consumer is subscribed
   */
  public Map<TopicPartition, Long> stopAtEnd() {
    requireManual("stopAtEnd()");
    fetcher.restart();
    return positions.stopAtEnd(config.offsetReset());
  }

  /**
   * Limits reading to the records before the given offsets. When reading committed, an open
   * transaction before such an offset is waited for. {@link #atEnd()} reports when all of them are
   * reached. The next call to {@link #assign} removes the limit.
   *
   * @param offsets an exclusive stop offset for every assigned partition
   * @throws IllegalArgumentException if an assigned partition is missing, or a partition is not
   *     assigned
   */
  public void stopAt(Map<TopicPartition, Long> offsets) {
    for (TopicPartition partition : positions.partitions()) {
      if (!offsets.containsKey(partition)) {
        throw new IllegalArgumentException(
            "offsets: no offset given for assigned partition " + partition);
      }
    }
    positions.stopAt(offsets);
    fetcher.restart();
  }

  /**
   * Returns only records that match an expression from now on; docs/guide/filters.md describes the
   * syntax. The nodes evaluate the filter. Positions, and therefore commits, advance past records
   * that do not match. An invalid expression makes the next {@link #poll} fail with
   * INVALID_ARGUMENT.
   *
   * @param expression the filter, or an empty string to remove it
   */
  public void filter(String expression) {
    positions.filter(expression);
    fetcher.restart();
  }

  /** Returns the totals of the records that the filters of this consumer have examined. */
  public FilterCounts filterCounts() {
    return fetcher.filterCounts();
  }

  /**
   * Returns true if every partition has reached the offset set by {@link #stopAtEnd()} or {@link
   * #stopAt}. Always false without such a limit.
   */
  public boolean atEnd() {
    return positions.isAtEnd();
  }

  /** Looks up the log start offset of each assigned partition. */
  public Map<TopicPartition, Long> startOffsets() {
    return positions.list(new LogPosition.Start());
  }

  /** Looks up the {@link LogPosition.End end} of each assigned partition. */
  public Map<TopicPartition, Long> endOffsets() {
    return positions.list(new LogPosition.End());
  }

  /**
   * Commits the positions of all assigned partitions, which marks every returned record as
   * processed. Blocks until the commit is durable.
   *
   * @throws CommitFencedException if this member no longer owns one of the partitions
   * @throws FunesException NOT_OWNER if a manually assigned partition is owned by a group member;
   *     UNKNOWN_TOPIC if its topic was deleted
   * @throws IllegalStateException if the consumer has no group
   */
  public void commit() {
    var unused = offsets.groupName();
    if (membership != null) {
      membership.commits().commitReturned();
    } else {
      positions.resolve();
      offsets.commit(positions.toCommit());
    }
  }

  /**
   * Commits the given offsets atomically. Blocks until the commit is durable.
   *
   * @param nextOffsets the offset of the next record to read in each partition
   * @throws CommitFencedException if this member does not own one of the partitions
   * @throws FunesException NOT_OWNER if a manually assigned partition is owned by a group member;
   *     UNKNOWN_TOPIC if its topic was deleted
   * @throws IllegalStateException if the consumer has no group
   */
  public void commit(Map<TopicPartition, Long> nextOffsets) {
    var unused = offsets.groupName();
    if (membership != null) {
      membership.commits().commit(nextOffsets);
    } else {
      offsets.commit(nextOffsets);
    }
  }

  /**
   * Returns all committed offsets of the group, including those of unassigned partitions.
   *
   * @throws IllegalStateException if the consumer has no group
   */
  public Map<TopicPartition, Long> committed() {
    return offsets.committed();
  }

  /**
   * Closes the consumer. A subscribed consumer leaves its group, unless it has an instance id.
   *
   * <p>With {@link Delivery#AT_LEAST_ONCE}, a subscribed consumer first commits the records that it
   * has processed. Those of the last poll do not count as processed; call {@link #commit()} first
   * to include them. In all other cases nothing is committed.
   */
  @Override
  public void close() {
    if (polls.isClosed()) {
      return;
    }
    try {
      unsubscribe();
    } finally {
      polls.close();
      fetcher.restart();
      connections.close();
    }
  }

  StandaloneGroupOffsets offsets() {
    return offsets;
  }

  /** See {@link StandaloneGroupOffsets#forTransaction}. */
  ConsumerOffsets offsetsForTransaction(@Nullable Map<TopicPartition, Long> nextOffsets) {
    if (membership != null && options.delivery() != Delivery.MANUAL) {
      throw new IllegalStateException(
          "the consumer commits offsets automatically; open it with Delivery.MANUAL to use it in transactions");
    }
    return offsets.forTransaction(membership, nextOffsets);
  }

  /** Simulates a crash for tests: closes without committing or leaving the group. */
  void abort() {
    polls.close();
    if (membership != null) {
      membership.session().abandon();
    }
    connections.close();
  }
}
