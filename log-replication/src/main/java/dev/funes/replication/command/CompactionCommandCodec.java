package dev.funes.replication.command;

import java.nio.ByteBuffer;

/** The bodies of {@link CompactionCommand}s. */
final class CompactionCommandCodec {
  private static final byte FIRST_TYPE = 30;
  private static final byte LAST_TYPE = 30;

  private CompactionCommandCodec() {}

  static boolean hasType(byte type) {
    return type >= FIRST_TYPE && type <= LAST_TYPE;
  }

  static int sizeBytes(CompactionCommand command) {
    return 0;
  }

  /** Returns the type. */
  static byte encode(CompactionCommand command, ByteBuffer out) {
    return FIRST_TYPE;
  }

  static CompactionCommand decode(byte type, ByteBuffer body) {
    return new CompactionCommand.DiscardRewrite();
  }
}
