package dev.funes.broker.rows;

import com.google.protobuf.ByteString;
import dev.funes.proto.v1.AccessRowsRequest;
import dev.funes.proto.v1.AccessRowsResponse;
import dev.funes.proto.v1.AccessRowsResponse.Result;
import dev.funes.proto.v1.RowTable;
import dev.funes.proto.v1.TableRow;
import dev.funes.replication.apply.OwnedRows;
import dev.funes.replication.command.RowCommand;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Runs concurrent operations on one version of a shard. Reads see that version, and each change
 * also sees the earlier changes of the step. The row with the empty key holds the shard's size, and
 * those whose keys start with a zero byte hold the sizes of accounts.
 */
final class RowStep {
  private static final int ROW_OVERHEAD_BYTES = 64;
  private static final int SCAN_BYTES_MAX = 1 << 20;
  private static final byte[] SIZE_KEY = {};

  private final OwnedRows rows;
  private final long owner;
  private final long version;
  private final Map<ByteString, TableRow> changed = new LinkedHashMap<>();
  private long shardBytes;

  RowStep(OwnedRows rows, RowTable table) {
    this.rows = rows;
    this.owner = RowCommand.permanentOwner(table.getNumber());
    this.version = rows.version(owner);
    byte[] size = rows.get(owner, SIZE_KEY);
    this.shardBytes = size == null ? 0 : ByteBuffer.wrap(size).getLong();
  }

  long shardBytes() {
    return shardBytes;
  }

  long largestAccountBytes() {
    long[] largest = {0};
    rows.scanRange(
        owner,
        new byte[] {0},
        new byte[] {1},
        (_, value) -> {
          largest[0] = Math.max(largest[0], ByteBuffer.wrap(value).getLong());
          return true;
        });
    return largest[0];
  }

  AccessRowsResponse run(AccessRowsRequest request) {
    if (request.hasScan()) {
      return scan(request.getScan());
    }
    Result result = request.hasChange() ? change(request.getChange()) : Result.DONE;
    var response = AccessRowsResponse.newBuilder().setResult(result).setShardBytes(shardBytes);
    request.getGet().getKeysList().forEach(key -> response.addRows(stored(key)));
    return response.build();
  }

  AccessRowsResponse scan(AccessRowsRequest.Scan scan) {
    var response = AccessRowsResponse.newBuilder().setResult(Result.DONE).setShardBytes(shardBytes);
    long[] room = {Math.clamp(scan.getBytesMax(), 1, SCAN_BYTES_MAX)};
    rows.scanRange(
        owner,
        scan.getFrom().isEmpty() ? new byte[] {1} : scan.getFrom().toByteArray(),
        scan.getTo().toByteArray(),
        (key, value) -> {
          if (room[0] <= 0) {
            response.setNext(ByteString.copyFrom(key));
            return false;
          }
          TableRow row = row(ByteString.copyFrom(key), value);
          response.addRows(row);
          room[0] -= bytes(row);
          return true;
        });
    return response.build();
  }

  /** False if a command of an earlier step or leader was applied during this step. */
  boolean isConsistent() {
    return rows.version(owner) == version;
  }

  /** Returns null if nothing has changed. */
  @Nullable RowCommand command() {
    if (changed.isEmpty()) {
      return null;
    }
    List<RowCommand.Row> puts = new ArrayList<>();
    List<byte[]> deletes = new ArrayList<>();
    puts.add(
        new RowCommand.Row(SIZE_KEY, ByteBuffer.allocate(Long.BYTES).putLong(shardBytes).array()));
    for (TableRow row : changed.values()) {
      if (row.hasValue()) {
        puts.add(new RowCommand.Row(row.getKey().toByteArray(), row.getValue().toByteArray()));
      } else {
        deletes.add(row.getKey().toByteArray());
      }
    }
    return new RowCommand.ChangeRows(owner, version, puts, deletes);
  }

  private Result change(AccessRowsRequest.Change change) {
    TableRow guard = current(change.getRows(0).getKey());
    if (guard.hasValue() != change.hasExpected()
        || !guard.getValue().equals(change.getExpected())) {
      return guard.equals(change.getRows(0)) ? Result.DONE : Result.CONFLICT;
    }
    Map<ByteString, TableRow> written = new LinkedHashMap<>();
    change.getRowsList().forEach(row -> written.put(row.getKey(), row));
    long added = 0;
    long removed = 0;
    for (TableRow row : written.values()) {
      added += bytes(row);
      removed += bytes(current(row.getKey()));
    }
    long growth = added - removed;
    if (growth > 0 && shardBytes + growth > change.getShardBytesMax()) {
      return Result.FULL;
    }
    long charged = change.getAccount().equals(change.getPreviousAccount()) ? growth : added;
    if (!change.getAccount().isEmpty()
        && charged > 0
        && accountBytes(change.getAccount()) + charged > change.getAccountBytesMax()) {
      return Result.ACCOUNT_FULL;
    }
    charge(change.getPreviousAccount(), -removed);
    charge(change.getAccount(), added);
    shardBytes += growth;
    changed.putAll(written);
    return Result.DONE;
  }

  private long accountBytes(String account) {
    TableRow row = current(accountKey(account));
    return row.hasValue() ? row.getValue().asReadOnlyByteBuffer().getLong() : 0;
  }

  private void charge(String account, long bytes) {
    if (!account.isEmpty()) {
      long total = accountBytes(account) + bytes;
      ByteString key = accountKey(account);
      changed.put(
          key, row(key, total > 0 ? ByteBuffer.allocate(Long.BYTES).putLong(total).array() : null));
    }
  }

  private static ByteString accountKey(String account) {
    return ByteString.copyFromUtf8("\0" + account);
  }

  private TableRow current(ByteString key) {
    TableRow row = changed.get(key);
    return row != null ? row : stored(key);
  }

  private TableRow stored(ByteString key) {
    return row(key, rows.get(owner, key.toByteArray()));
  }

  private static TableRow row(ByteString key, byte @Nullable [] value) {
    var row = TableRow.newBuilder().setKey(key);
    return (value == null ? row : row.setValue(ByteString.copyFrom(value))).build();
  }

  private static long bytes(TableRow row) {
    return row.hasValue() ? ROW_OVERHEAD_BYTES + row.getKey().size() + row.getValue().size() : 0;
  }
}
