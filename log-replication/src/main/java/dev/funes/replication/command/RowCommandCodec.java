package dev.funes.replication.command;

import dev.funes.replication.command.Command.ExpectedAppend;
import dev.funes.replication.command.Command.RowsAfterAppends;
import dev.funes.replication.command.RowCommand.ChangeRows;
import dev.funes.replication.command.RowCommand.DropOwner;
import dev.funes.replication.command.RowCommand.Row;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** The bodies of the {@link RowCommand row commands}. */
final class RowCommandCodec {
  private static final byte CHANGE_ROWS = 60;
  private static final byte DROP_OWNER = 61;
  private static final byte ROWS_AFTER_APPENDS = 62;

  private static final int EXPECTED_APPEND_BYTES = Integer.BYTES + Long.BYTES;

  /** The owner and the expected version. */
  private static final int HEADER_BYTES = 2 * Long.BYTES;

  private RowCommandCodec() {}

  static boolean hasType(byte type) {
    return type == CHANGE_ROWS || type == DROP_OWNER || type == ROWS_AFTER_APPENDS;
  }

  static int sizeBytes(RowCommand command) {
    int bytes = HEADER_BYTES;
    if (command instanceof ChangeRows change) {
      bytes += 2 * Integer.BYTES;
      for (Row row : change.puts()) {
        bytes += Short.BYTES + row.key().length + Integer.BYTES + row.value().length;
      }
      for (byte[] key : change.deletes()) {
        bytes += Short.BYTES + key.length;
      }
    }
    return bytes;
  }

  static int sizeBytes(RowsAfterAppends command) {
    return Integer.BYTES
        + command.appends().size() * EXPECTED_APPEND_BYTES
        + sizeBytes(command.rows());
  }

  /** Writes the body and returns the type. */
  static byte encode(RowCommand command, ByteBuffer out) {
    out.putLong(command.owner()).putLong(command.expectedVersion());
    if (!(command instanceof ChangeRows change)) {
      return DROP_OWNER;
    }
    out.putInt(change.puts().size());
    change
        .puts()
        .forEach(row -> putKey(out, row.key()).putInt(row.value().length).put(row.value()));
    out.putInt(change.deletes().size());
    change.deletes().forEach(key -> putKey(out, key));
    return CHANGE_ROWS;
  }

  static byte encode(RowsAfterAppends command, ByteBuffer out) {
    out.putInt(command.appends().size());
    command.appends().forEach(append -> out.putInt(append.position()).putLong(append.baseOffset()));
    var _ = encode(command.rows(), out);
    return ROWS_AFTER_APPENDS;
  }

  static Command decode(byte type, ByteBuffer in) {
    return switch (type) {
      case DROP_OWNER -> new DropOwner(WireFormat.readLong(in), WireFormat.readLong(in));
      case ROWS_AFTER_APPENDS -> new RowsAfterAppends(readExpectedAppends(in), readChange(in));
      default -> readChange(in);
    };
  }

  private static List<ExpectedAppend> readExpectedAppends(ByteBuffer in) {
    List<ExpectedAppend> appends = new ArrayList<>();
    for (int left = WireFormat.readCount(in, EXPECTED_APPEND_BYTES); left > 0; left--) {
      appends.add(new ExpectedAppend(WireFormat.readInt(in), WireFormat.readLong(in)));
    }
    return appends;
  }

  private static ChangeRows readChange(ByteBuffer in) {
    long owner = WireFormat.readLong(in);
    long expectedVersion = WireFormat.readLong(in);
    List<Row> puts = new ArrayList<>();
    for (int left = WireFormat.readCount(in, Short.BYTES + Integer.BYTES); left > 0; left--) {
      puts.add(new Row(readKey(in), WireFormat.readBytes(in, WireFormat.readInt(in))));
    }
    List<byte[]> deletes = new ArrayList<>();
    for (int left = WireFormat.readCount(in, Short.BYTES); left > 0; left--) {
      deletes.add(readKey(in));
    }
    return new ChangeRows(owner, expectedVersion, puts, deletes);
  }

  private static ByteBuffer putKey(ByteBuffer out, byte[] key) {
    return out.putShort((short) key.length).put(key);
  }

  private static byte[] readKey(ByteBuffer in) {
    return WireFormat.readBytes(in, Short.toUnsignedInt(WireFormat.readShort(in)));
  }
}
