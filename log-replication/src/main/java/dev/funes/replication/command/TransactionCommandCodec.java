package dev.funes.replication.command;

import java.nio.ByteBuffer;

/** The bodies of {@link TransactionCommand}s. */
final class TransactionCommandCodec {
  private static final byte FIRST_TYPE = 40;
  private static final byte LAST_TYPE = 40;

  private TransactionCommandCodec() {}

  static boolean hasType(byte type) {
    return type >= FIRST_TYPE && type <= LAST_TYPE;
  }

  static int sizeBytes(TransactionCommand command) {
    return 0;
  }

  /** Returns the type. */
  static byte encode(TransactionCommand command, ByteBuffer out) {
    return FIRST_TYPE;
  }

  static TransactionCommand decode(byte type, ByteBuffer body) {
    return new TransactionCommand.ExpireTransactions();
  }
}
