package dev.funes.record;

import java.nio.ByteBuffer;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The key or the value of a record, with its {@link SchemaHeader}. The arrays are not copied. */
public final class EncodedPart {
  private static final byte[] NO_HEADER = {};

  private final byte[] bytes;
  private final byte[] header;

  /** A malformed header counts as none. */
  public EncodedPart(byte[] bytes, byte @Nullable [] header) {
    this.bytes = bytes;
    this.header = header != null && SchemaHeader.isValid(header) ? header : NO_HEADER;
  }

  /** Returns the key or the value. */
  public byte[] bytes() {
    return bytes;
  }

  /** Returns the content of the header, which is empty without one. */
  public byte[] header() {
    return header;
  }

  /** Returns whether the part has a header. */
  public boolean hasHeader() {
    return header.length > 0;
  }

  /** Returns whether the part has a header, or looks like a {@link SchemaFrame}. */
  public boolean mayNameSchema() {
    return hasHeader() || SchemaFrame.isIn(bytes);
  }

  /** Returns the GUID of the schema. The part must have a header. */
  public UUID guid() {
    ByteBuffer in = ByteBuffer.wrap(header).position(1);
    return new UUID(in.getLong(), in.getLong());
  }

  /** Returns the indexes of the Protobuf message type. The part must have a header. */
  public ByteBuffer indexes() {
    return ByteBuffer.wrap(header).position(SchemaHeader.BYTES_MIN).slice();
  }
}
