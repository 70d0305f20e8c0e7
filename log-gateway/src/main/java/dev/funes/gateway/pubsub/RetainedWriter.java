package dev.funes.gateway.pubsub;

import static dev.funes.gateway.forward.BlockingCalls.await;
import static dev.funes.gateway.pubsub.RetainedRows.SHARD;

import com.google.protobuf.ByteString;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.forward.ForwardingWorkers;
import dev.funes.proto.v1.AccessRowsResponse.Result;
import dev.funes.proto.v1.RetainedPosition;
import dev.funes.proto.v1.TableRow;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Follows the topic of a virtual host while this node leads the shard of the retained messages, and
 * stores them together with its offset. Each change expects the previous offset, so two writers
 * cannot interfere. Not thread-safe.
 */
final class RetainedWriter implements ForwardingWorkers.Task {
  /** Above the limit for clients, so that the messages that were accepted meanwhile still fit. */
  private static final long SHARD_BYTES_MAX = RetainedMessages.BYTES_MAX + (256 << 20);

  private static final int CHANGE_BYTES_MAX = 256 << 10;
  private static final int ROWS_BYTES_MAX = (2 << 20) - (16 << 10);

  /** Limits the reads for a topic that has few records and no retained ones. */
  private static final long PAUSE_MILLIS = 100;

  private static final long PAUSE_BYTES_MAX = 64 << 10;

  /** Without a retained message, the offset is stored only after this many bytes, or this long. */
  private static final long SKIPPED_BYTES_MAX = 8 << 20;

  private static final long SKIPPED_MILLIS_MAX = 60_000;

  private static final long EXPIRY_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(10);

  private final SharedFeeds node;
  private final String virtualHost;
  private final RetainedMessages messages;
  private final RetainedRows rows;
  private RetainedPosition stored = RetainedPosition.getDefaultInstance();

  /** The routing keys of the messages that have parts, by offset. */
  private final Map<Long, String> inParts = new HashMap<>();

  /** The next record to read. Those between the stored offset and this one are not retained. */
  private long offset;

  private long skippedBytes;
  private long skippedSinceMillis;
  private long expiredNanos = System.nanoTime();

  RetainedWriter(SharedFeeds node, String virtualHost) {
    this.node = node;
    this.virtualHost = virtualHost;
    this.messages = node.retained(virtualHost);
    this.rows = messages.rows;
  }

  @Override
  public void run() throws InterruptedException {
    stored = await(messages.readPosition());
    if (node.log(virtualHost) == null) {
      await(node.broker.catalog().sync());
    }
    TopicLog log = node.log(virtualHost);
    readIndexOfParts();
    if (log == null) {
      deleteIf(_ -> true);
      await(
          rows.change(
              stored.toByteString(),
              List.of(RowTableClient.delete(RetainedMessages.POSITION_KEY)),
              Long.MAX_VALUE));
      return;
    }
    deleteUnusedParts(_ -> true);
    long topicId = log.topic().topicId();
    if (stored.getTopicId() != topicId) {
      deleteIf(_ -> true); // They were deleted with their topic.
      write(stored.toBuilder().setTopicId(topicId).setOffset(0), List.of());
    }
    offset = stored.getOffset();
    for (FeedPage page = next(log); page != null; page = next(log)) {
      List<TopicRecord> retained = page.records().stream().filter(TopicRecord::retain).toList();
      if (offset == stored.getOffset()) {
        skippedBytes = 0;
        skippedSinceMillis = node.clock.steady().millis();
      }
      offset = page.next();
      long bytes = page.records().stream().mapToLong(TopicRecord::bytes).sum();
      skippedBytes += bytes;
      if (!retained.isEmpty()) {
        store(retained, offset);
        Set<String> keys =
            retained.stream().map(each -> each.message().routingKey()).collect(Collectors.toSet());
        deleteUnusedParts(keys::contains);
      } else if (bytes < PAUSE_BYTES_MAX) {
        Thread.sleep(PAUSE_MILLIS);
      }
    }
  }

  private boolean leads() {
    return node.broker.rows().leads(SHARD);
  }

  /** Returns null if this node no longer leads. */
  private @Nullable FeedPage next(TopicLog log) throws InterruptedException {
    // A topic can be older than the retained messages of its virtual host.
    CompletableFuture<FeedPage> read = log.read(offset, offset == 0 ? null : node.meters.skipped);
    try {
      while (leads()) {
        if (offset > stored.getOffset()
            && (skippedBytes >= SKIPPED_BYTES_MAX
                || node.clock.steady().millis() - skippedSinceMillis >= SKIPPED_MILLIS_MAX)) {
          store(List.of(), offset);
        }
        if (System.nanoTime() - expiredNanos > EXPIRY_INTERVAL_NANOS) {
          expiredNanos = System.nanoTime();
          deleteIf(record -> record.expiresAtMillis() <= node.clock.expiryMillis());
        }
        try {
          return read.get(1, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
          throw GatewayException.from(e);
        } catch (TimeoutException idle) {
          // The topic has no new records.
        }
      }
      return null;
    } finally {
      read.cancel(false);
    }
  }

  private void store(List<TopicRecord> records, long next) throws InterruptedException {
    int count = 0;
    for (long bytes = 0; count < records.size() && bytes < CHANGE_BYTES_MAX; count++) {
      bytes += records.get(count).bytes();
    }
    if (count < records.size()) {
      split(records, count, next);
    } else if (!write(
        stored.toBuilder().setOffset(next), records.stream().map(RetainedWriter::row).toList())) {
      if (count > 1) {
        split(records, count / 2, next);
      } else if (count == 1 && !storeInParts(records.getFirst(), next)) {
        node.meters.retainedDropped.increment();
        // The previous message of that key must not be delivered in its place.
        write(
            stored.toBuilder().setOffset(next),
            List.of(RowTableClient.delete(key(records.getFirst()))));
      }
    }
  }

  /** Returns false if the message does not fit. Readers see it only after its last part. */
  private boolean storeInParts(TopicRecord record, long next) throws InterruptedException {
    TableRow whole = row(record);
    if (rows.bytes(whole) <= ROWS_BYTES_MAX) {
      return false;
    }
    inParts.put(record.offset(), record.message().routingKey());
    for (TableRow part : RetainedParts.split(record, whole.getValue())) {
      if (!write(stored.toBuilder(), List.of(part))) {
        return false;
      }
    }
    return write(
        stored.toBuilder().setOffset(next),
        List.of(RowTableClient.put(key(record), RetainedParts.placeholder(record).toByteString())));
  }

  private void readIndexOfParts() throws InterruptedException {
    inParts.clear();
    ByteString from = RetainedParts.INDEX;
    ByteString to = RowTableClient.endOf(from);
    while (from != null) {
      var page = await(rows.scan(from, to, CHANGE_BYTES_MAX));
      page.getRowsList()
          .forEach(row -> inParts.put(RetainedParts.offsetOf(row), row.getValue().toStringUtf8()));
      from = page.hasNext() ? page.getNext() : null;
    }
  }

  /** Deletes the parts of replaced, deleted and incomplete messages with these routing keys. */
  private void deleteUnusedParts(Predicate<String> keys) throws InterruptedException {
    for (var entry : Map.copyOf(inParts).entrySet()) {
      long partsOffset = entry.getKey();
      if (keys.test(entry.getValue())
          && await(messages.getRow(entry.getValue())).records().stream()
              .noneMatch(current -> current.offset() == partsOffset)) {
        write(stored.toBuilder(), RetainedParts.deletes(partsOffset));
        inParts.remove(partsOffset);
      }
    }
  }

  private void split(List<TopicRecord> records, int at, long next) throws InterruptedException {
    store(records.subList(0, at), records.get(at).offset());
    store(records.subList(at, records.size()), next);
  }

  private void deleteIf(Predicate<TopicRecord> obsolete) throws InterruptedException {
    ByteString from = RetainedMessages.key("");
    ByteString to = RowTableClient.endOf(from);
    while (from != null) {
      var page = RetainedMessages.found(await(rows.scan(from, to, CHANGE_BYTES_MAX)));
      List<TableRow> deletes =
          page.records().stream()
              .filter(obsolete)
              .map(record -> RowTableClient.delete(key(record)))
              .toList();
      if (!deletes.isEmpty()) {
        write(stored.toBuilder(), deletes);
      }
      from = page.next();
    }
    deleteUnusedParts(_ -> true);
  }

  /** Returns false if the messages do not fit. */
  private boolean write(RetainedPosition.Builder position, List<TableRow> changed)
      throws InterruptedException {

    if (changed.stream().mapToLong(rows::bytes).sum() > ROWS_BYTES_MAX) {
      return false;
    }
    // A random sequence, so that this change is never mistaken for a repetition of another
    // writer's.
    RetainedPosition next =
        position.setSequence(ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE)).build();
    List<TableRow> all = new ArrayList<>(changed);
    all.addFirst(RowTableClient.put(RetainedMessages.POSITION_KEY, next.toByteString()));
    long bytesMax =
        changed.stream().anyMatch(TableRow::hasValue) ? SHARD_BYTES_MAX : Long.MAX_VALUE;
    Result result =
        await(rows.change(stored.getSequence() == 0 ? null : stored.toByteString(), all, bytesMax));
    if (result == Result.CONFLICT) {
      throw new GatewayException(
          GatewayException.Kind.UNAVAILABLE, "another node stores the retained messages");
    }
    stored = result == Result.DONE ? next : stored;
    return result == Result.DONE;
  }

  private static TableRow row(TopicRecord record) {
    return TopicRecord.isEmpty(record.message())
        ? RowTableClient.delete(key(record))
        : RowTableClient.put(
            key(record),
            TopicRecord.encode(record.message())
                .setOffset(record.offset())
                .setTimestampMillis(record.timestampMillis())
                .build()
                .toByteString());
  }

  private static ByteString key(TopicRecord record) {
    return RetainedMessages.key(record.message().routingKey());
  }
}
