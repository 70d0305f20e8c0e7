package dev.funes.gateway.pubsub;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.ByteString;
import dev.funes.broker.quota.SharedCap;
import dev.funes.concurrent.SharedCall;
import dev.funes.gateway.BrokerCalls;
import dev.funes.gateway.GatewayLimits;
import dev.funes.gateway.Message;
import dev.funes.gateway.PatternTrie;
import dev.funes.proto.v1.AccessRowsResponse;
import dev.funes.proto.v1.Record;
import dev.funes.proto.v1.RetainedPosition;
import dev.funes.proto.v1.TableRow;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads the retained messages of one virtual host, which are rows. One more row has the offset up
 * to which {@link RetainedWriter} has stored them. Thread-safe.
 */
public final class RetainedMessages {

  /** Clients cannot add retained messages beyond this size, of all virtual hosts together. */
  static final long BYTES_MAX = 1L << 30;

  static final ByteString POSITION_KEY = ByteString.copyFromUtf8("p");

  private static final int MODEST_BYTES_MAX = 64 << 10;
  private static final int PAGE_BYTES_MAX = 32 << 10;
  private static final long SIZE_AGE_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);
  private static final CompletableFuture<Void> DONE = completedFuture(null);

  /**
   * Retained messages, in the order of their keys.
   *
   * @param next where the scan continues; null at its end
   */
  record Found(List<TopicRecord> records, @Nullable ByteString next) {}

  final RetainedRows rows;

  private final RetainedParts parts;
  private final SharedCall<RetainedPosition> position = new SharedCall<>(this::readPosition);
  private final RetainedProgress progress;
  private final RetainedBacklog backlog;
  private volatile long knownBytes;
  private volatile long askedNanos = System.nanoTime() - SIZE_AGE_NANOS_MAX;

  RetainedMessages(RetainedRows rows, RetainedParts parts, Supplier<@Nullable TopicLog> log) {
    this.progress = new RetainedProgress(position::call, log);
    this.backlog = new RetainedBacklog(progress::awaitEnd);
    this.rows = rows;
    this.parts = parts;
  }

  static ByteString key(String routingKey) {
    return ByteString.copyFromUtf8("m" + routingKey);
  }

  /**
   * Completes when the message may be published. Fails with LIMIT for a retained message that is
   * too large, or a full table.
   *
   * @param sentBytes counts the retained messages of the client's connection
   */
  public CompletableFuture<Void> admit(Message message, AtomicLong sentBytes) {
    if (!TopicRecord.isRetained(message.headers())) {
      return DONE;
    }
    long bytes = TopicRecord.contentBytes(message);
    boolean isModest = sentBytes.addAndGet(bytes) <= MODEST_BYTES_MAX;
    return backlog
        .admit(bytes)
        .thenCompose(_ -> requireRoom(message, SharedCap.limit(BYTES_MAX, isModest)));
  }

  private CompletableFuture<Void> requireRoom(Message message, long bytesMax) {
    if (TopicRecord.isEmpty(message)) {
      return DONE;
    }

    if (System.nanoTime() - askedNanos >= SIZE_AGE_NANOS_MAX) {
      askedNanos = System.nanoTime();
      var _ = position.call();
    }
    return knownBytes <= bytesMax
        ? DONE
        : getRow(message.routingKey())
            .thenAccept(replaced ->
                GatewayLimits.require(
                    "the bytes of all retained messages",
                    replaced.records.isEmpty() ? knownBytes : 0,
                    bytesMax));
  }

  CompletableFuture<Found> get(String routingKey) {
    return getRow(routingKey).thenCompose(page -> withParts(page, _ -> true));
  }

  /** Returns only the placeholder of a large message. */
  CompletableFuture<Found> getRow(String routingKey) {
    return rows.get(key(routingKey)).thenApply(RetainedMessages::found);
  }

  /**
   * Returns a page of the messages that may match a pattern, once the records before an offset are
   * stored.
   *
   * @param from empty for the first page
   */
  CompletableFuture<Found> scan(List<String> pattern, ByteString from, long topicId, long offset) {
    RetainedSearch search = new RetainedSearch(pattern);
    return BrokerCalls.retryIdempotent(() -> progress.require(topicId, offset))
        .thenCompose(
            _ -> rows.scan(from.isEmpty() ? search.start() : from, search.end(), PAGE_BYTES_MAX))
        .thenCompose(
            page -> withParts(found(search.narrow(page)), record -> matches(pattern, record)));
  }

  /** Replaces or removes the placeholders. The page ends with its first wanted large message. */
  private CompletableFuture<Found> withParts(Found page, Predicate<TopicRecord> wanted) {
    List<TopicRecord> records = new ArrayList<>();
    for (TopicRecord record : page.records) {
      if (!RetainedParts.isPlaceholder(record)) {
        records.add(record);
      } else if (wanted.test(record)) {
        return parts
            .read(rows, record)
            .thenApply(large -> {
              large.ifPresent(records::add);
              return new Found(records, RowTableClient.after(key(record.message().routingKey())));
            });
      }
    }
    return completedFuture(new Found(records, page.next));
  }

  private static boolean matches(List<String> pattern, TopicRecord record) {
    PatternTrie<Boolean> trie = new PatternTrie<>();
    trie.add(pattern, true);
    List<Boolean> matched = new ArrayList<>(1);
    trie.match(record.words(), matched::add);
    return !matched.isEmpty();
  }

  CompletableFuture<RetainedPosition> readPosition() {
    return rows.get(POSITION_KEY)
        .thenApply(response -> {
          knownBytes = response.getShardBytes();
          return RowTableClient.parse(RetainedPosition.parser(), response.getRows(0));
        });
  }

  static Found found(AccessRowsResponse response) {
    return new Found(
        response.getRowsList().stream()
            .filter(TableRow::hasValue)
            .map(row -> TopicRecord.of(RowTableClient.parse(Record.parser(), row)))
            .toList(),
        response.hasNext() ? response.getNext() : null);
  }
}
