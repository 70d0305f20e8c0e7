package dev.funes.replication.command;

import java.nio.ByteBuffer;

/** A {@link TransactionOutcome} inside a {@link Reply}. */
final class TransactionOutcomeCodec {
  private TransactionOutcomeCodec() {}

  static int sizeBytes(TransactionOutcome outcome) {
    return 0;
  }

  static void encode(TransactionOutcome outcome, ByteBuffer out) {}

  static TransactionOutcome decode(ByteBuffer in) {
    return new TransactionOutcome.UnknownTransactionalId();
  }
}
