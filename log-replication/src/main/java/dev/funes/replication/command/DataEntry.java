package dev.funes.replication.command;

import dev.funes.replication.command.Command.DirectAppend;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * A Raft entry of a data raft group: {@code [version:u8][leader's time in ms:i64][count:i32]} and
 * that many commands.
 *
 * @param timeMillis as the leader stamped it; the only clock that apply knows
 */
public record DataEntry(long timeMillis, List<Command> commands) {

  public static final int HEADER_BYTES = Byte.BYTES + Long.BYTES + Integer.BYTES;

  private static final byte VERSION = 1;

  public DataEntry {
    commands = List.copyOf(commands);
  }

  /** The whole entry, built once in an array of its own. */
  public ByteBuffer encode() {
    int size = HEADER_BYTES;
    for (Command command : commands) {
      size = Math.addExact(size, CommandCodec.sizeBytes(command));
    }
    ByteBuffer out = ByteBuffer.allocate(size);
    out.put(VERSION).putLong(timeMillis).putInt(commands.size());
    for (Command command : commands) {
      CommandCodec.encode(command, out);
    }
    return out.flip();
  }

  /** Bytes of the batches that are not in the entry. */
  public long directBytes() {
    long bytes = 0;
    for (Command command : commands) {
      if (command instanceof DirectAppend direct) {
        bytes += direct.batch().sizeBytes();
      }
    }
    return bytes;
  }

  /**
   * All of the entry or nothing. Batches are slices of {@code in}.
   *
   * @throws MalformedEntryException when these are not the bytes of an entry
   * @throws UnknownCommandException when a newer version wrote it
   */
  public static DataEntry decode(ByteBuffer in) {
    byte version = WireFormat.readByte(in);
    if (version != VERSION) {
      throw new UnknownCommandException("entry version", version, "version " + VERSION);
    }
    long timeMillis = WireFormat.readLong(in);
    int count = WireFormat.readCount(in, CommandCodec.HEADER_BYTES);
    List<Command> commands = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      commands.add(CommandCodec.decode(in));
    }
    WireFormat.readEnd(in);
    return new DataEntry(timeMillis, commands);
  }
}
