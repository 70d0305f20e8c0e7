package dev.funes.replication.command;

import dev.funes.replication.command.Command.DirectAppend;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * An entry of a data Raft group: {@code [version:u8][leader's time in ms:i64][count:i32]}, followed
 * by the commands.
 *
 * @param timeMillis the leader's timestamp, which is the only time that apply may use
 */
public record DataEntry(long timeMillis, List<Command> commands) {

  public static final int HEADER_BYTES = Byte.BYTES + Long.BYTES + Integer.BYTES;

  private static final byte VERSION = 1;

  public DataEntry {
    commands = List.copyOf(commands);
  }

  /** Encodes the entry into one new array. */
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

  /** Returns the size of the batches that it appends without containing them. */
  public long externalBytes() {
    long bytes = 0;
    for (Command command : commands) {
      if (command instanceof DirectAppend direct) {
        bytes += direct.batch().sizeBytes();
      } else if (command instanceof AppendShared shared) {
        bytes += shared.writtenBytes();
      }
    }
    return bytes;
  }

  /**
   * Decodes a complete entry. Its batches are slices of {@code in}.
   *
   * @throws MalformedEntryException if any part of the entry is invalid
   * @throws UnknownCommandException if a newer version wrote it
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
