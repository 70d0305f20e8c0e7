package dev.funes.replication.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.cluster.PartitionId;
import dev.funes.log.LogSettings;
import dev.funes.transaction.TransactionEnd;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;

/**
 * Reads and writes the basic values of commands. Numbers are big-endian, and strings are UTF-8 with
 * a 16-bit length prefix. Every read checks bounds and range, and throws {@link
 * MalformedEntryException}.
 */
public final class WireFormat {

  static final int STRING_BYTES_MAX = 0xffff;
  public static final int PARTITION_BYTES = Long.BYTES + Integer.BYTES;
  public static final int SETTINGS_BYTES = Integer.BYTES + 3 * Long.BYTES;
  static final int TRANSACTION_END_BYTES = 2 * Long.BYTES + Short.BYTES + Byte.BYTES;

  private WireFormat() {}

  static void requireRemaining(ByteBuffer in, int bytes) {
    if (bytes < 0 || in.remaining() < bytes) {
      throw new MalformedEntryException(
          "expected " + bytes + " bytes at position " + in.position() + ", had " + in.remaining());
    }
  }

  public static byte readByte(ByteBuffer in) {
    requireRemaining(in, Byte.BYTES);
    return in.get();
  }

  static short readShort(ByteBuffer in) {
    requireRemaining(in, Short.BYTES);
    return in.getShort();
  }

  public static int readInt(ByteBuffer in) {
    requireRemaining(in, Integer.BYTES);
    return in.getInt();
  }

  public static long readLong(ByteBuffer in) {
    requireRemaining(in, Long.BYTES);
    return in.getLong();
  }

  static long readNonNegative(ByteBuffer in) {
    long number = readLong(in);
    if (number < 0) {
      throw new MalformedEntryException("expected a number from 0 on, was " + number);
    }
    return number;
  }

  /** Copies the next bytes. */
  public static byte[] readBytes(ByteBuffer in, int length) {
    requireRemaining(in, length);
    byte[] bytes = new byte[length];
    in.get(bytes);
    return bytes;
  }

  /** Returns the remaining bytes as a slice. */
  static ByteBuffer readRest(ByteBuffer in) {
    ByteBuffer rest = in.slice();
    in.position(in.limit());
    return rest;
  }

  /** Reads a byte that is an index into the constants. */
  public static <T> T readConstant(ByteBuffer in, T[] constants) {
    byte index = readByte(in);
    if (index < 0 || index >= constants.length) {
      throw new MalformedEntryException(
          "expected 0 to " + (constants.length - 1) + ", was " + index);
    }
    return constants[index];
  }

  public static boolean readFlag(ByteBuffer in) {
    byte flag = readByte(in);
    if (flag < 0 || flag > 1) {
      throw new MalformedEntryException("expected 0 or 1, was " + flag);
    }
    return flag == 1;
  }

  /**
   * Reads a count of items of at least {@code bytesEach} bytes. They must fit the remaining input,
   * so that a corrupt count cannot cause a huge allocation.
   */
  public static int readCount(ByteBuffer in, int bytesEach) {
    int count = readInt(in);
    if (count < 0 || count > in.remaining() / bytesEach) {
      throw new MalformedEntryException("count " + count + " does not fit the remaining bytes");
    }
    return count;
  }

  public static void readEnd(ByteBuffer in) {
    if (in.hasRemaining()) {
      throw new MalformedEntryException(in.remaining() + " unexpected trailing bytes");
    }
  }

  /** Throws IllegalArgumentException when the text is too long. */
  public static int stringBytes(String text) {
    int bytes = text.getBytes(UTF_8).length;
    if (bytes > STRING_BYTES_MAX) {
      throw new IllegalArgumentException(
          "a string must have at most " + STRING_BYTES_MAX + " bytes, has " + bytes);
    }
    return Short.BYTES + bytes;
  }

  public static void putString(ByteBuffer out, String text) {
    byte[] bytes = text.getBytes(UTF_8);
    out.putShort((short) bytes.length).put(bytes);
  }

  public static String readString(ByteBuffer in) {
    requireRemaining(in, Short.BYTES);
    int length = Short.toUnsignedInt(in.getShort());
    requireRemaining(in, length);
    ByteBuffer bytes = in.slice(in.position(), length);
    in.position(in.position() + length);
    try {
      return UTF_8.newDecoder().decode(bytes).toString();
    } catch (CharacterCodingException e) {
      throw new MalformedEntryException("string is not valid UTF-8: " + e.getMessage());
    }
  }

  public static void putPartition(ByteBuffer out, PartitionId partition) {
    out.putLong(partition.topicId()).putInt(partition.partition());
  }

  public static PartitionId readPartition(ByteBuffer in) {
    long topicId = readLong(in);
    int partition = readInt(in);
    try {
      return new PartitionId(topicId, partition);
    } catch (IllegalArgumentException e) {
      throw new MalformedEntryException(String.valueOf(e.getMessage()));
    }
  }

  static void putTransactionEnd(ByteBuffer out, TransactionEnd end) {
    out.putLong(end.producerId()).putShort(end.epoch()).putLong(end.number());
    out.put((byte) (end.commit() ? 1 : 0));
  }

  static TransactionEnd readTransactionEnd(ByteBuffer in) {
    return new TransactionEnd(readNonNegative(in), readShort(in), readLong(in), readFlag(in));
  }

  public static void putSettings(ByteBuffer out, LogSettings settings) {
    out.putInt(settings.segmentBytes())
        .putLong(settings.segmentMillis())
        .putLong(settings.retentionMillis())
        .putLong(settings.retentionBytes());
  }

  public static LogSettings readSettings(ByteBuffer in) {
    int segmentBytes = readInt(in);
    long segmentMillis = readLong(in);
    long retentionMillis = readLong(in);
    long retentionBytes = readLong(in);
    try {
      return new LogSettings(segmentBytes, segmentMillis, retentionMillis, retentionBytes);
    } catch (IllegalArgumentException e) {
      throw new MalformedEntryException(String.valueOf(e.getMessage()));
    }
  }
}
