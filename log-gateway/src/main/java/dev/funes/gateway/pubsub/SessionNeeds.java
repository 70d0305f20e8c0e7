package dev.funes.gateway.pubsub;

import dev.funes.gateway.PatternTrie;
import dev.funes.proto.v1.SavedSummary;
import dev.funes.proto.v1.StoredProgress;
import dev.funes.proto.v1.StoredSubscriptions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.LongStream;

/**
 * Matches messages against some stored sessions, which have yet to acknowledge them. Not
 * thread-safe.
 */
final class SessionNeeds {
  /** One session, and the size of the saved messages that it needs. */
  static final class Session {
    private static final long BYTES_MAX = 32 << 20;

    /**
     * Applies once half of the shard is used, which leaves the rest to sessions with few messages.
     */
    private static final long CROWDED_BYTES_MAX = 1 << 20;

    private static final int MESSAGE_OVERHEAD_BYTES = 256;

    private final Predicate<String> readable;
    private final long ttlMillis;
    private long bytes;

    Session(Predicate<String> readable, long ttlMillis) {
      this.readable = readable;
      this.ttlMillis = ttlMillis;
    }

    boolean hasRoom(long shardBytes) {
      return shardBytes < SavedMessages.SHARD_BYTES_MAX
          && bytes
              < (shardBytes < SavedMessages.SHARD_BYTES_MAX / 2 ? BYTES_MAX : CROWDED_BYTES_MAX);
    }

    void charge(SavedSummary message) {
      bytes += message.getBytes() + MESSAGE_OVERHEAD_BYTES;
    }

    boolean hasExpired(SavedSummary message, long nowMillis) {
      return message.getExpiresAtMillis() <= nowMillis
          || nowMillis - message.getTimestampMillis() > ttlMillis;
    }
  }

  private record Subscription(Session session, long startOffset) {}

  private final PatternTrie<Subscription> trie = new PatternTrie<>();
  private final Map<Long, List<Session>> unacknowledged = new HashMap<>();
  private long firstOffset = Long.MAX_VALUE;
  private long size;

  /** Returns the offsets of the records that would be sent again. */
  static LongStream resends(StoredProgress progress) {
    return progress.getDeliveriesList().stream()
        .filter(each -> !each.getReceived() && !each.hasRetainedKey())
        .mapToLong(StoredProgress.Delivery::getOffset);
  }

  void add(Session session, List<StoredSubscriptions.Entry> entries, StoredProgress progress) {
    for (StoredSubscriptions.Entry entry : entries) {
      if (entry.getQos() > 0) {
        List<String> words = PatternTrie.pattern(entry.getPattern(), "+");
        long start = Math.max(entry.getStartOffset(), progress.getPosition());
        trie.add(words, new Subscription(session, start));
        firstOffset = Math.min(firstOffset, start);
        size += words.size();
      }
    }
    for (long offset : resends(progress).toArray()) {
      unacknowledged.computeIfAbsent(offset, _ -> new ArrayList<>(1)).add(session);
      firstOffset = Math.min(firstOffset, offset);
      size++;
    }
  }

  /** The words of all patterns, and the unacknowledged deliveries. */
  long size() {
    return size;
  }

  /** No session needs an earlier message. */
  long firstOffset() {
    return firstOffset;
  }

  /** Returns the sessions that wait for a message, which may have expired. */
  Set<Session> waitingFor(SavedSummary message) {
    Set<Session> waiting =
        new HashSet<>(unacknowledged.getOrDefault(message.getOffset(), List.of()));
    for (String key : message.getRoutingKeysList()) {
      trie.match(
          PatternTrie.words(key),
          each -> {
            if (message.getOffset() >= each.startOffset) {
              waiting.add(each.session);
            }
          });
    }
    waiting.removeIf(each -> message.getRoutingKeysList().stream().noneMatch(each.readable));
    return waiting;
  }
}
