package dev.funes.gateway.session;

import com.google.protobuf.ByteString;
import dev.funes.broker.RowApi;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.pubsub.Rows;
import dev.funes.proto.v1.AccessRowsResponse;
import dev.funes.proto.v1.AccessRowsResponse.Result;
import dev.funes.proto.v1.RowTable;
import dev.funes.proto.v1.StoredProgress;
import dev.funes.proto.v1.StoredSession;
import dev.funes.proto.v1.StoredSubscriptions;
import dev.funes.proto.v1.StoredWill;
import dev.funes.proto.v1.TableRow;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The rows of sessions, in the shard of their name. Every change expects the session's head, which
 * fences a connection that was taken over. A session also has one index row: under its node while
 * it is connected, and otherwise under the time of its next will or expiry. Thread-safe.
 */
final class SessionRows {
  /**
   * No persistent session is created in a larger shard. Those that exist, and those that end with
   * their connection, may use four times this size.
   */
  static final long SHARD_BYTES_MAX = 128 << 20;

  private static final char HEAD = 'h';
  private static final char SUBSCRIPTIONS = 's';
  private static final char PROGRESS = 'p';
  private static final char WILL = 'w';
  private static final byte BY_NODE = 'n';
  private static final byte BY_TIME = 't';
  private static final int INDEX_PREFIX_BYTES = 1 + Long.BYTES;
  private static final int PAGE_BYTES_MAX = 64 << 10;

  /** A session as it was read. */
  record Stored(
      String name,
      StoredSession head,
      StoredSubscriptions subscriptions,
      StoredProgress progress,
      StoredWill will) {}

  /** An index row. */
  record Indexed(String name, String holder) {
    static Indexed of(TableRow row) {
      return new Indexed(
          row.getKey().substring(INDEX_PREFIX_BYTES).toStringUtf8(), row.getValue().toStringUtf8());
    }
  }

  private final Rows rows;

  SessionRows(RowApi api) {
    this.rows = new Rows(api, RowTable.ROW_TABLE_SESSIONS);
  }

  static TableRow subscriptions(String name, StoredSubscriptions value) {
    return row(SUBSCRIPTIONS, name, value.toByteString());
  }

  static TableRow progress(String name, StoredProgress value) {
    return row(PROGRESS, name, value.toByteString());
  }

  static TableRow will(String name, StoredWill value) {
    return row(WILL, name, value.toByteString());
  }

  static long expiresAtMillis(StoredSession head) {
    return head.getDisconnectedAtMillis() + head.getExpiryMillis();
  }

  /** When the will of a session without a connection is published, or else the session ends. */
  static long dueAtMillis(StoredSession head) {
    return head.hasWillDelayMillis()
        ? head.getDisconnectedAtMillis()
            + Math.min(head.getWillDelayMillis(), head.getExpiryMillis())
        : expiresAtMillis(head);
  }

  CompletableFuture<Optional<Stored>> read(String name) {
    List<ByteString> keys =
        Stream.of(HEAD, SUBSCRIPTIONS, PROGRESS, WILL).map(kind -> key(kind, name)).toList();
    return rows.get(rows.api().shardOf(name), keys)
        .thenApply(
            found ->
                found.getRows(0).hasValue()
                    ? Optional.of(
                        new Stored(
                            name,
                            Rows.parse(StoredSession.parser(), found.getRows(0)),
                            Rows.parse(StoredSubscriptions.parser(), found.getRows(1)),
                            Rows.parse(StoredProgress.parser(), found.getRows(2)),
                            Rows.parse(StoredWill.parser(), found.getRows(3))))
                    : Optional.empty());
  }

  /**
   * Returns false, and changes nothing, if another connection or node has changed the session.
   *
   * @param before null to create the session
   * @param after null to delete the session with all its rows
   */
  CompletableFuture<Boolean> change(
      String name,
      @Nullable StoredSession before,
      @Nullable StoredSession after,
      List<TableRow> more) {
    List<TableRow> changed = new ArrayList<>();
    changed.add(row(HEAD, name, after == null ? ByteString.EMPTY : after.toByteString()));
    if (before != null) {
      changed.add(Rows.delete(indexKey(name, before)));
    }
    if (after == null) {
      Stream.of(SUBSCRIPTIONS, PROGRESS, WILL)
          .forEach(kind -> changed.add(Rows.delete(key(kind, name))));
    } else {
      changed.add(Rows.put(indexKey(name, after), after.getHolderBytes()));
      changed.addAll(more);
    }
    // A disconnection must always fit, or a full shard could not expire its sessions.
    long bytesMax =
        after == null || !after.hasNodeId()
            ? Long.MAX_VALUE
            : before == null && after.getExpiryMillis() > 0 ? SHARD_BYTES_MAX : 4 * SHARD_BYTES_MAX;
    return rows.change(
            rows.api().shardOf(name),
            before == null ? null : before.toByteString(),
            changed,
            bytesMax)
        .thenApply(
            result -> {
              if (result == Result.FULL) {
                throw new GatewayException(
                    GatewayException.Kind.LIMIT,
                    "the sessions of a raft group must not exceed %d bytes".formatted(bytesMax));
              }
              return result == Result.DONE;
            });
  }

  /** Returns a page of the sessions of a node. */
  CompletableFuture<AccessRowsResponse> scanNode(int shard, int node, @Nullable ByteString from) {
    return rows.scan(
        shard,
        Rows.range(
            from == null ? prefix(BY_NODE, node) : from,
            prefix(BY_NODE, node + 1L),
            PAGE_BYTES_MAX));
  }

  /** Returns the nodes that have sessions, according to the local replica. */
  Set<Integer> peekNodes(int shard) {
    Set<Integer> nodes = new HashSet<>();
    for (long from = 0; ; ) {
      List<TableRow> first = peek(shard, prefix(BY_NODE, from), prefix(BY_NODE, Long.MAX_VALUE), 1);
      if (first.isEmpty()) {
        return nodes;
      }
      int node = (int) first.getFirst().getKey().asReadOnlyByteBuffer().getLong(1);
      nodes.add(node);
      from = node + 1L;
    }
  }

  /** Returns the first sessions whose will or expiry is due, according to the local replica. */
  List<TableRow> peekDue(int shard, long nowMillis) {
    return peek(shard, prefix(BY_TIME, 0), prefix(BY_TIME, nowMillis + 1), PAGE_BYTES_MAX);
  }

  private List<TableRow> peek(int shard, ByteString from, ByteString to, int bytesMax) {
    return rows.api().peek(rows.table(), shard, Rows.range(from, to, bytesMax));
  }

  private static ByteString indexKey(String name, StoredSession head) {
    ByteString prefix =
        head.hasNodeId() ? prefix(BY_NODE, head.getNodeId()) : prefix(BY_TIME, dueAtMillis(head));
    return prefix.concat(ByteString.copyFromUtf8(name));
  }

  private static ByteString prefix(byte index, long number) {
    return ByteString.copyFrom(
        ByteBuffer.allocate(INDEX_PREFIX_BYTES).put(index).putLong(number).array());
  }

  private static TableRow row(char kind, String name, ByteString value) {
    return value.isEmpty() ? Rows.delete(key(kind, name)) : Rows.put(key(kind, name), value);
  }

  private static ByteString key(char kind, String name) {
    return ByteString.copyFromUtf8(kind + name);
  }
}
