package dev.funes.gateway.pubsub;

import com.google.protobuf.ByteString;
import dev.funes.broker.RowApi;
import dev.funes.broker.exchange.ResourceNames;
import dev.funes.proto.v1.AccessRowsResponse;
import dev.funes.proto.v1.RowTable;
import dev.funes.proto.v1.TableRow;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The rows of one virtual host in the shard of the retained messages. Outside the default virtual
 * host their keys have a prefix, which callers do not see. Thread-safe.
 */
final class RetainedRows {
  static final int SHARD = 0;

  private static final ByteString HOSTS = ByteString.copyFromUtf8("x");

  private final RowTableClient rows;
  private final ByteString prefix;

  RetainedRows(RowApi api, String virtualHost) {
    this.rows = new RowTableClient(api, RowTable.ROW_TABLE_RETAINED);
    this.prefix =
        virtualHost.equals(ResourceNames.DEFAULT_VIRTUAL_HOST)
            ? ByteString.EMPTY
            : prefix(virtualHost);
  }

  /**
   * Returns the virtual hosts, other than the default one, that have rows on this node's replica.
   */
  static List<String> peekHosts(RowApi api) {
    List<String> hosts = new ArrayList<>();
    while (true) {
      ByteString from = hosts.isEmpty() ? HOSTS : RowTableClient.endOf(prefix(hosts.getLast()));
      List<TableRow> first =
          api.peek(
              RowTable.ROW_TABLE_RETAINED,
              SHARD,
              RowTableClient.range(from, RowTableClient.endOf(HOSTS), 1));
      if (first.isEmpty()) {
        return hosts;
      }
      String key = first.getFirst().getKey().toStringUtf8();
      hosts.add(key.substring(HOSTS.size(), key.indexOf(0)));
    }
  }

  CompletableFuture<AccessRowsResponse> get(ByteString key) {
    return rows.get(SHARD, List.of(prefix.concat(key))).thenApply(this::withoutPrefix);
  }

  CompletableFuture<AccessRowsResponse> scan(ByteString from, ByteString to, int bytesMax) {
    return rows.scan(SHARD, RowTableClient.range(prefix.concat(from), prefix.concat(to), bytesMax))
        .thenApply(this::withoutPrefix);
  }

  /** See {@link RowTableClient#change(int, ByteString, List, long)}. */
  CompletableFuture<AccessRowsResponse.Result> change(
      @Nullable ByteString expected, List<TableRow> changed, long shardBytesMax) {
    List<TableRow> prefixed =
        changed.stream()
            .map(row -> row.toBuilder().setKey(prefix.concat(row.getKey())).build())
            .toList();
    return rows.change(SHARD, expected, prefixed, shardBytesMax);
  }

  /** The size of a row in a change. */
  long bytes(TableRow row) {
    return (long) prefix.size() + row.getSerializedSize();
  }

  private AccessRowsResponse withoutPrefix(AccessRowsResponse response) {
    var result = response.toBuilder();
    result.getRowsBuilderList().forEach(row -> row.setKey(row.getKey().substring(prefix.size())));
    if (response.hasNext()) {
      result.setNext(response.getNext().substring(prefix.size()));
    }
    return result.build();
  }

  private static ByteString prefix(String virtualHost) {
    return HOSTS.concat(ByteString.copyFromUtf8(virtualHost + "\0"));
  }
}
