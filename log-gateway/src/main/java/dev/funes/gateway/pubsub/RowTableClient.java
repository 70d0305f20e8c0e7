package dev.funes.gateway.pubsub;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import dev.funes.broker.RowApi;
import dev.funes.gateway.BrokerCalls;
import dev.funes.proto.v1.AccessRowsRequest;
import dev.funes.proto.v1.AccessRowsResponse;
import dev.funes.proto.v1.RowTable;
import dev.funes.proto.v1.TableRow;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** One table of the broker's rows. Operations are repeated while leadership moves. */
public record RowTableClient(RowApi api, RowTable table) {
  /** Sorts after every key whose bytes are UTF-8. */
  private static final ByteString HIGHEST = ByteString.copyFrom(new byte[] {-1});

  public static TableRow put(ByteString key, ByteString value) {
    return TableRow.newBuilder().setKey(key).setValue(value).build();
  }

  public static TableRow delete(ByteString key) {
    return TableRow.newBuilder().setKey(key).build();
  }

  /** Returns the end of the keys that continue a prefix with text. */
  public static ByteString endOf(ByteString prefix) {
    return prefix.concat(HIGHEST);
  }

  /** Returns the first key after this one. */
  public static ByteString after(ByteString key) {
    return key.concat(ByteString.copyFrom(new byte[1]));
  }

  public static AccessRowsRequest.Scan range(ByteString from, ByteString to, int bytesMax) {
    return AccessRowsRequest.Scan.newBuilder()
        .setFrom(from)
        .setTo(to)
        .setBytesMax(bytesMax)
        .build();
  }

  /** A row that does not exist gives the default instance. */
  public static <T> T parse(Parser<T> parser, TableRow row) {
    try {
      return parser.parseFrom(row.getValue());
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("expected a valid row", e);
    }
  }

  public CompletableFuture<AccessRowsResponse> get(int shard, List<ByteString> keys) {
    return access(request(shard).setGet(AccessRowsRequest.Get.newBuilder().addAllKeys(keys)));
  }

  public CompletableFuture<AccessRowsResponse> scan(int shard, AccessRowsRequest.Scan scan) {
    return access(request(shard).setScan(scan));
  }

  /**
   * Writes rows atomically.
   *
   * @param expected the value of the first row; null if it must not exist
   */
  public CompletableFuture<AccessRowsResponse.Result> change(
      int shard, @Nullable ByteString expected, List<TableRow> rows, long shardBytesMax) {
    var change =
        AccessRowsRequest.Change.newBuilder().addAllRows(rows).setShardBytesMax(shardBytesMax);
    if (expected != null) {
      change.setExpected(expected);
    }
    return change(shard, change);
  }

  public CompletableFuture<AccessRowsResponse.Result> change(
      int shard, AccessRowsRequest.Change.Builder change) {
    return access(request(shard).setChange(change)).thenApply(AccessRowsResponse::getResult);
  }

  private AccessRowsRequest.Builder request(int shard) {
    return AccessRowsRequest.newBuilder().setTable(table).setShard(shard);
  }

  private CompletableFuture<AccessRowsResponse> access(AccessRowsRequest.Builder builder) {
    AccessRowsRequest request = builder.build();
    return BrokerCalls.retryIdempotent(() -> api.access(request));
  }
}
