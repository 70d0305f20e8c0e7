package dev.funes.aws.sqs;

import dev.funes.aws.api.AwsText;
import dev.funes.proto.v1.Receipt;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Encodes receipts, which are valid on every node. A checksum keeps a damaged handle from naming
 * another message.
 */
final class ReceiptHandles {
  private static final int FIELD_BYTES = 3 * Long.BYTES + Integer.BYTES;

  /** Keeps a handle from starting with a hyphen, which a command line would take for an option. */
  private static final String PREFIX = "R";

  private ReceiptHandles() {}

  static String encode(Receipt receipt) {
    ByteBuffer bytes = ByteBuffer.allocate(FIELD_BYTES + Integer.BYTES);
    bytes
        .putLong(receipt.getQueueId())
        .putInt(receipt.getPartition())
        .putLong(receipt.getOffset())
        .putLong(receipt.getLeaseId());
    CRC32C checksum = new CRC32C();
    checksum.update(bytes.array(), 0, FIELD_BYTES);
    return PREFIX
        + Base64.getUrlEncoder()
            .withoutPadding()
            .encodeToString(bytes.putInt((int) checksum.getValue()).array());
  }

  /** Throws ReceiptHandleIsInvalid unless the handle is one of the queue. */
  static Receipt decode(String text, SqsQueue queue) {
    String handle = text.strip();
    Receipt receipt = parse(handle);
    if (receipt == null || !encode(receipt).equals(handle) || receipt.getOffset() < 0) {
      throw SqsErrors.receipt(AwsText.quoted(text) + " is not a receipt handle");
    }
    if (receipt.getQueueId() != queue.id()) {
      throw SqsErrors.receipt(
          "the receipt handle belongs to another queue, or to a deleted one of the same name");
    }
    return receipt;
  }

  private static @Nullable Receipt parse(String handle) {
    try {
      ByteBuffer bytes =
          ByteBuffer.wrap(
              Base64.getUrlDecoder()
                  .decode(handle.substring(Math.min(handle.length(), PREFIX.length()))));
      return bytes.remaining() < FIELD_BYTES
          ? null
          : Receipt.newBuilder()
              .setQueueId(bytes.getLong())
              .setPartition(bytes.getInt())
              .setOffset(bytes.getLong())
              .setLeaseId(bytes.getLong())
              .build();
    } catch (IllegalArgumentException notBase64) {
      return null;
    }
  }
}
