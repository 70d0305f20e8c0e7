package dev.funes.gateway.pubsub;

import static dev.funes.gateway.forward.BlockingCalls.await;

import com.google.protobuf.ByteString;
import dev.funes.broker.Broker;
import dev.funes.broker.SessionKeys;
import dev.funes.cluster.Topic;
import dev.funes.gateway.RoutingKeyAccess;
import dev.funes.gateway.declare.DefinitionWriter;
import dev.funes.proto.v1.AccessRowsResponse;
import dev.funes.proto.v1.RowTable;
import dev.funes.proto.v1.StoredProgress;
import dev.funes.proto.v1.StoredSubscriptions;
import dev.funes.proto.v1.TableRow;
import dev.funes.security.MqttRuleFilter.Scope;
import dev.funes.security.Operation;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads the persistent sessions of a virtual host that are behind an offset, in batches that limit
 * the memory for their patterns. It blocks. Not thread-safe.
 */
final class LaggingSessions {
  private static final int PAGE_BYTES_MAX = 64 << 10;

  /** The subscriptions of one session can take more than half a mebibyte. */
  private static final int READS_MAX = 32;

  private record Lagging(String name, StoredProgress progress) {}

  private final Broker broker;
  private final RowTableClient rows;
  private final String virtualHost;
  private final Topic topic;
  private final long until;

  /** The rest of the last page, which came from the current shard. */
  private final Deque<Lagging> found = new ArrayDeque<>();

  private int shard = -1;
  private @Nullable ByteString next;
  private long firstOffset = Long.MAX_VALUE;

  LaggingSessions(Broker broker, String virtualHost, Topic topic, long until) {
    this.broker = broker;
    this.rows = new RowTableClient(broker.rows(), RowTable.ROW_TABLE_SESSIONS);
    this.virtualHost = virtualHost;
    this.topic = topic;
    this.until = until;
  }

  /** Returns null after the last batch. */
  @Nullable SessionNeeds nextBatch() throws InterruptedException {
    var needs = new SessionNeeds();
    while (needs.size() < SessionSubscriptions.NODE_WORDS_MAX / 4 && (!found.isEmpty() || scan())) {
      var reads =
          found.stream()
              .limit(READS_MAX)
              .map(each ->
                  rows.get(shard, List.of(SessionKeys.key(SessionKeys.SUBSCRIPTIONS, each.name))))
              .toList();
      for (int i = 0;
          i < reads.size() && needs.size() < SessionSubscriptions.NODE_WORDS_MAX / 4;
          i++) {
        add(
            needs,
            found.remove(),
            RowTableClient.parse(StoredSubscriptions.parser(), await(reads.get(i)).getRows(0)));
      }
    }
    firstOffset = Math.min(firstOffset, needs.firstOffset());
    return needs.size() == 0 ? null : needs;
  }

  /** After the last batch, no stored session needs an earlier record. */
  long firstOffset() {
    return firstOffset;
  }

  /** Returns false after the last page of the last shard. */
  private boolean scan() throws InterruptedException {
    var range = SessionKeys.range(SessionKeys.PROGRESS, virtualHost).setBytesMax(PAGE_BYTES_MAX);
    if (next != null) {
      range.setFrom(next);
    } else if (++shard >= rows.api().shardCount()) {
      return false;
    }
    AccessRowsResponse page = await(rows.scan(shard, range.build()));
    next = page.hasNext() ? page.getNext() : null;
    for (TableRow row : page.getRowsList()) {
      StoredProgress progress = RowTableClient.parse(StoredProgress.parser(), row);
      long first = SessionNeeds.resends(progress).reduce(progress.getPosition(), Math::min);
      if (first < until || progress.getTopicId() != topic.topicId()) {
        found.add(new Lagging(row.getKey().substring(1).toStringUtf8(), progress));
      } else {
        firstOffset = Math.min(firstOffset, first);
      }
    }
    return true;
  }

  private void add(SessionNeeds needs, Lagging lagging, StoredSubscriptions stored) {
    RoutingKeyAccess keys =
        RoutingKeyAccess.of(broker, stored.getReader(), Operation.READ, topic.name());
    // A user without any permission skips nothing, and another user may take the session over.
    Predicate<String> readable =
        keys.topics().hasPermission() ? key -> keys.allows(key, Scope.NAME) : _ -> true;
    SubscriptionTtl ttl =
        SubscriptionTtl.of(broker, virtualHost, SessionKeys.clientId(lagging.name));
    var session = new SessionNeeds.Session(readable, Math.min(ttl.qos1Millis(), ageMillisMax()));
    if (lagging.progress.getTopicId() == topic.topicId()) {
      needs.add(session, stored.getEntriesList(), lagging.progress);
    } else { // It reads a topic that was replaced from the start.
      needs.add(
          session,
          stored.getEntriesList().stream()
              .map(each -> each.toBuilder().clearStartOffset().build())
              .toList(),
          StoredProgress.getDefaultInstance());
    }
  }

  /** A retention time that an operator has chosen also holds for saved messages. */
  private long ageMillisMax() {
    return DefinitionWriter.alteredRetentionMillis(topic).orElse(Long.MAX_VALUE);
  }
}
