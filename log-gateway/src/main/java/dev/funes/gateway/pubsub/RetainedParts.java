package dev.funes.gateway.pubsub;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.ByteString;
import dev.funes.concurrent.Futures;
import dev.funes.gateway.Message;
import dev.funes.gateway.TopicSession;
import dev.funes.proto.v1.Record;
import dev.funes.proto.v1.TableRow;
import dev.funes.record.Header;
import dev.funes.record.MessageHeaders;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The retained messages that are too large for one row. The row of such a message has no value, and
 * its offset leads to the rows of its parts. An index row lists it from its first part on, so that
 * unused parts can be found. Thread-safe.
 */
final class RetainedParts {
  static final ByteString INDEX = ByteString.copyFromUtf8("i");

  private static final ByteString PARTS = ByteString.copyFromUtf8("v");
  private static final int PART_BYTES = 1 << 20;

  /** More than the largest record needs. */
  private static final int PARTS_MAX = 128;

  /** One message is read at a time, which limits the memory for them. Guarded by this. */
  private CompletableFuture<Void> idle = completedFuture(null);

  /** Lets the subscribers that ask for a message together share it. */
  private volatile WeakReference<TopicRecord> last = new WeakReference<>(null);

  private volatile @Nullable RetainedRows lastRows;

  /** No other stored message is empty, because an empty one deletes its row. */
  static boolean isPlaceholder(TopicRecord stored) {
    return TopicRecord.isEmpty(stored.message());
  }

  /** Returns what the message's own row holds: enough to match it, and to expire it. */
  static Record placeholder(TopicRecord record) {
    var expiry =
        new Header(
            MessageHeaders.EXPIRES_AT, Long.toString(record.expiresAtMillis()).getBytes(UTF_8));
    var message =
        new Message(
            TopicSession.EXCHANGE,
            record.message().routingKey(),
            null,
            null,
            record.expiresAtMillis() == Long.MAX_VALUE ? List.of() : List.of(expiry));
    return TopicRecord.encode(message)
        .setOffset(record.offset())
        .setTimestampMillis(record.timestampMillis())
        .build();
  }

  /** Returns the index row and the parts, in the order in which they must be written. */
  static List<TableRow> split(TopicRecord record, ByteString encoded) {
    List<TableRow> all = new ArrayList<>();
    all.add(
        RowTableClient.put(
            key(INDEX, record.offset()), ByteString.copyFromUtf8(record.message().routingKey())));
    for (int from = 0; from < encoded.size(); from += PART_BYTES) {
      all.add(
          RowTableClient.put(
              partKey(record.offset(), from / PART_BYTES),
              encoded.substring(from, Math.min(encoded.size(), from + PART_BYTES))));
    }
    return all;
  }

  /** These must be one change, so that a reader cannot take some parts for all. */
  static List<TableRow> deletes(long offset) {
    return Stream.concat(
            Stream.of(key(INDEX, offset)),
            IntStream.range(0, PARTS_MAX).mapToObj(part -> partKey(offset, part)))
        .map(RowTableClient::delete)
        .toList();
  }

  static long offsetOf(TableRow index) {
    return index.getKey().substring(INDEX.size()).asReadOnlyByteBuffer().getLong();
  }

  /** Returns the message of a placeholder; nothing if it has been replaced meanwhile. */
  synchronized CompletableFuture<Optional<TopicRecord>> read(
      RetainedRows rows, TopicRecord placeholder) {
    CompletableFuture<Optional<TopicRecord>> result =
        idle.thenComposeAsync(_ -> {
          TopicRecord known = last.get();
          return known != null
                  && rows.equals(lastRows)
                  && known.offset() == placeholder.offset()
                  && known.timestampMillis() == placeholder.timestampMillis()
              ? completedFuture(Optional.of(known))
              : read(rows, placeholder.offset(), 0, ByteString.EMPTY);
        });
    idle = Futures.ended(result);
    return result;
  }

  private CompletableFuture<Optional<TopicRecord>> read(
      RetainedRows rows, long offset, int part, ByteString before) {
    return rows.scan(partKey(offset, part), key(PARTS, offset + 1), 1)
        .thenCompose(page -> {
          if (page.getRowsCount() == 0) {
            return completedFuture(Optional.empty());
          }
          ByteString bytes = before.concat(page.getRows(0).getValue());
          if (page.hasNext()) {
            return read(rows, offset, part + 1, bytes);
          }
          TopicRecord record =
              TopicRecord.of(
                  RowTableClient.parse(Record.parser(), RowTableClient.put(PARTS, bytes)));
          last = new WeakReference<>(record);
          lastRows = rows;
          return completedFuture(Optional.of(record));
        });
  }

  private static ByteString partKey(long offset, int part) {
    return key(key(PARTS, offset), part);
  }

  private static ByteString key(ByteString prefix, long number) {
    return prefix.concat(
        ByteString.copyFrom(ByteBuffer.allocate(Long.BYTES).putLong(number).array()));
  }
}
