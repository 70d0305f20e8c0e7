package dev.funes.gateway.session;

import static dev.funes.broker.SessionKeys.BY_NODE;
import static dev.funes.broker.SessionKeys.BY_TIME;
import static dev.funes.broker.SessionKeys.HEAD;
import static dev.funes.broker.SessionKeys.INDEX_PREFIX_BYTES;
import static dev.funes.broker.SessionKeys.PROGRESS;
import static dev.funes.broker.SessionKeys.SUBSCRIPTIONS;
import static dev.funes.broker.SessionKeys.WILL;
import static dev.funes.broker.SessionKeys.key;
import static dev.funes.broker.SessionKeys.prefix;

import com.google.protobuf.ByteString;
import dev.funes.broker.RowApi;
import dev.funes.broker.SessionKeys;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.pubsub.RowTableClient;
import dev.funes.proto.v1.AccessRowsResponse;
import dev.funes.proto.v1.AccessRowsResponse.Result;
import dev.funes.proto.v1.RowTable;
import dev.funes.proto.v1.StoredProgress;
import dev.funes.proto.v1.StoredSession;
import dev.funes.proto.v1.StoredSubscriptions;
import dev.funes.proto.v1.StoredWill;
import dev.funes.proto.v1.TableRow;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The rows of sessions, in the shard of their name. Every change expects the session's head, which
 * fences a connection that was taken over. {@link SessionKeys} has their layout. Thread-safe.
 */
final class SessionRows {
  /**
   * No persistent session is created in a larger shard. Those that exist, and those that end with
   * their connection, may use four times this size.
   */
  static final long SHARD_BYTES_MAX = 128 << 20;

  /** The same for the sessions of one user, whose existing sessions may use twice this size. */
  static final long USER_BYTES_MAX = SHARD_BYTES_MAX / 4;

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

  private final RowTableClient rows;
  private final long userBytesMax;

  SessionRows(RowApi api) {
    this(api, USER_BYTES_MAX);
  }

  SessionRows(RowApi api, long userBytesMax) {
    this.userBytesMax = userBytesMax;
    this.rows = new RowTableClient(api, RowTable.ROW_TABLE_SESSIONS);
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

  CompletableFuture<Optional<Stored>> read(String name) {
    List<ByteString> keys =
        Stream.of(HEAD, SUBSCRIPTIONS, PROGRESS, WILL).map(kind -> key(kind, name)).toList();
    return rows.get(rows.api().shardOf(name), keys)
        .thenApply(found ->
            found.getRows(0).hasValue()
                ? Optional.of(
                    new Stored(
                        name,
                        RowTableClient.parse(StoredSession.parser(), found.getRows(0)),
                        RowTableClient.parse(StoredSubscriptions.parser(), found.getRows(1)),
                        RowTableClient.parse(StoredProgress.parser(), found.getRows(2)),
                        RowTableClient.parse(StoredWill.parser(), found.getRows(3))))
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
    // A disconnection must always fit, or a full shard could not expire its sessions.
    boolean leaves = after == null || !after.hasNodeId();
    boolean adds = before == null && after != null && after.getExpiryMillis() > 0;
    long shardMax = leaves ? Long.MAX_VALUE : (adds ? 1 : 4) * SHARD_BYTES_MAX;
    long userMax = leaves ? Long.MAX_VALUE : (adds ? 1 : 2) * userBytesMax;
    return rows.change(
            rows.api().shardOf(name),
            SessionKeys.change(name, before, after, more)
                .setShardBytesMax(shardMax)
                .setAccountBytesMax(userMax))
        .thenApply(result ->
            switch (result) {
              case FULL -> throw full("a raft group", shardMax);
              case ACCOUNT_FULL -> throw full("a user in one raft group", userMax);
              default -> result == Result.DONE;
            });
  }

  static GatewayException full(String owner, long bytesMax) {
    return new GatewayException(
        GatewayException.Kind.LIMIT,
        "the sessions of %s must not exceed %d bytes; see 'funes session list'"
            .formatted(owner, bytesMax));
  }

  /** Returns a page of the sessions of a node. */
  CompletableFuture<AccessRowsResponse> scanNode(int shard, int node, @Nullable ByteString from) {
    return rows.scan(
        shard,
        RowTableClient.range(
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
    return rows.api().peek(rows.table(), shard, RowTableClient.range(from, to, bytesMax));
  }

  private static TableRow row(char kind, String name, ByteString value) {
    return value.isEmpty()
        ? RowTableClient.delete(key(kind, name))
        : RowTableClient.put(key(kind, name), value);
  }
}
