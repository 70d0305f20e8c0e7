package dev.funes.kafka.transport;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.internals.ByteUtils;
import org.jspecify.annotations.Nullable;

/**
 * Reads a Produce request above the size limit without keeping its records, and rejects each of its
 * partitions. If the connection were closed instead, the client would retry until it timed out. Not
 * thread-safe.
 */
final class OversizedProduce {
  private static final int FLEXIBLE_VERSION = 9;

  /** Holds the header, whose two strings have up to 32 KiB each. */
  private static final int WINDOW_BYTES = 128 << 10;

  private static final int ENTRIES_MAX = 20_000;
  private static final int NAME_BYTES_MAX = 249;

  private final boolean flexible;
  private final String message;
  private final ByteBuffer window = ByteBuffer.allocate(WINDOW_BYTES);
  private final ProduceResponseData response = new ProduceResponseData();
  private @Nullable TopicProduceResponse topic;
  private int unreadBytes;
  private int skippedBytes;
  private int correlationId;
  private short acks;
  private int topicsLeft = -1; // Negative until the header has been read.
  private int partitionsLeft;
  private int entries;

  OversizedProduce(FrameHeader header) {
    this.flexible = header.version() >= FLEXIBLE_VERSION;
    this.unreadBytes = header.length() - KafkaFrameDecoder.KEY_AND_VERSION_BYTES;
    this.message =
        "the request has %d bytes; the limit is %d"
            .formatted(header.length(), FrameHeader.PRODUCE_LENGTH_MAX);
  }

  /**
   * Consumes the bytes that have arrived, and returns true at the end of the request.
   *
   * @throws IllegalArgumentException if the request is malformed
   */
  boolean read(KafkaFrameDecoder frames) {
    while (unreadBytes > 0) {
      int before = window.position();
      frames.drainTo(window.limit(Math.min(WINDOW_BYTES, before + unreadBytes)));
      if (window.position() == before) {
        return false;
      }
      unreadBytes -= window.position() - before;
      window.flip();
      while (window.hasRemaining() && step()) {}
      require(window.compact().hasRemaining());
    }
    require(isListed() && skippedBytes == 0);
    frames.endFrame();
    return true;
  }

  int correlationId() {
    return correlationId;
  }

  /** Null if the client expects none. */
  @Nullable ProduceResponseData response() {
    return acks == 0 ? null : response;
  }

  private boolean isListed() {
    return topicsLeft == 0 && partitionsLeft == 0;
  }

  /** Reads the next group of fields. Returns false, and changes nothing, if it is incomplete. */
  private boolean step() {
    int start = window.position();
    try {
      if (skippedBytes > 0) {
        int bytes = Math.min(skippedBytes, window.remaining());
        skip(bytes);
        skippedBytes -= bytes;
      } else if (isListed()) {
        skip(window.remaining());
      } else if (topicsLeft < 0) {
        readHeader();
      } else if (topic == null || partitionsLeft == 0) {
        readTopic();
      } else {
        readPartition(topic);
      }
      return true;
    } catch (BufferUnderflowException e) {
      window.position(start);
      return false;
    }
  }

  private void readHeader() {
    correlationId = window.getInt();
    skip(Math.max(0, window.getShort())); // The client id.
    skipTaggedFields();
    skip(Math.max(0, stringLength())); // The transactional id.
    acks = window.getShort();
    skip(Integer.BYTES); // The timeout.
    topicsLeft = Math.max(0, length());
  }

  private void readTopic() {
    if (topic != null) {
      if (!topic.partitionResponses().isEmpty()) {
        skipTaggedFields(); // Of its last partition.
      }
      skipTaggedFields();
    }
    int nameBytes = stringLength();
    require(nameBytes >= 0 && nameBytes <= NAME_BYTES_MAX);
    byte[] name = new byte[nameBytes];
    window.get(name);
    partitionsLeft = Math.max(0, length());
    topicsLeft--;
    require(++entries <= ENTRIES_MAX);
    topic =
        new TopicProduceResponse()
            .setName(new String(name, UTF_8))
            .setPartitionResponses(new ArrayList<>());
    response.responses().add(topic);
  }

  private void readPartition(TopicProduceResponse of) {
    if (!of.partitionResponses().isEmpty()) {
      skipTaggedFields(); // Of the partition before it.
    }
    int index = window.getInt();
    skippedBytes = Math.max(0, length());
    partitionsLeft--;
    require(++entries <= ENTRIES_MAX);
    of.partitionResponses()
        .add(
            new PartitionProduceResponse()
                .setIndex(index)
                .setBaseOffset(-1)
                .setErrorCode(Errors.MESSAGE_TOO_LARGE.code())
                .setErrorMessage(message));
  }

  private int stringLength() {
    return flexible ? length() : window.getShort();
  }

  /** Of an array or of records; -1 for null. */
  private int length() {
    return flexible ? ByteUtils.readUnsignedVarint(window) - 1 : window.getInt();
  }

  private void skipTaggedFields() {
    for (int left = flexible ? ByteUtils.readUnsignedVarint(window) : 0; left > 0; left--) {
      var _ = ByteUtils.readUnsignedVarint(window);
      skip(ByteUtils.readUnsignedVarint(window));
    }
  }

  private void skip(int bytes) {
    require(bytes >= 0);
    if (bytes > window.remaining()) {
      throw new BufferUnderflowException();
    }
    window.position(window.position() + bytes);
  }

  private static void require(boolean wellFormed) {
    if (!wellFormed) {
      throw new IllegalArgumentException("malformed request");
    }
  }
}
