package dev.funes.http.records;

import dev.funes.http.web.HttpProblem;
import dev.funes.proto.v1.Receipt;
import java.nio.ByteBuffer;
import java.util.Base64;

/** Converts receipts to and from text that needs no quoting. A receipt is not a credential. */
final class ReceiptCodec {
  private static final byte VERSION = 1;
  private static final int BYTES = 1 + Long.BYTES + Integer.BYTES + Long.BYTES + Long.BYTES;

  private ReceiptCodec() {}

  static String format(Receipt receipt) {
    ByteBuffer bytes =
        ByteBuffer.allocate(BYTES)
            .put(VERSION)
            .putLong(receipt.getQueueId())
            .putInt(receipt.getPartition())
            .putLong(receipt.getOffset())
            .putLong(receipt.getLeaseId());
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes.array());
  }

  /** Throws a {@link HttpProblem} that names the field. */
  static Receipt parse(String field, String text) {
    try {
      ByteBuffer bytes = ByteBuffer.wrap(Base64.getUrlDecoder().decode(text.strip()));
      if (bytes.remaining() == BYTES && bytes.get() == VERSION) {
        return Receipt.newBuilder()
            .setQueueId(bytes.getLong())
            .setPartition(bytes.getInt())
            .setOffset(bytes.getLong())
            .setLeaseId(bytes.getLong())
            .build();
      }
    } catch (IllegalArgumentException e) {
      // Reported below.
    }
    throw HttpProblem.invalid(field, field + " is not the receipt of a received record");
  }
}
