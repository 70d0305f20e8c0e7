package dev.funes.record;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The header in which Confluent's serializers can name the schema of a key or value, instead of a
 * {@link SchemaFrame}. It has the byte 1, a GUID, and for Protobuf the indexes of the message type.
 */
public enum SchemaHeader {
  /** Names the schema of the key. */
  KEY("__key_schema_id"),

  /** Names the schema of the value. */
  VALUE("__value_schema_id");

  static final int BYTES_MIN = 17;
  private static final int BYTES_MAX = 512;

  private final String headerName;

  SchemaHeader(String headerName) {
    this.headerName = headerName;
  }

  /** Returns the header for keys or for values. */
  public static SchemaHeader of(boolean isKey) {
    return isKey ? KEY : VALUE;
  }

  /** Returns the content of a header. */
  public static byte[] encode(UUID guid, byte[] indexes) {
    return ByteBuffer.allocate(BYTES_MIN + indexes.length)
        .put((byte) 1)
        .putLong(guid.getMostSignificantBits())
        .putLong(guid.getLeastSignificantBits())
        .put(indexes)
        .array();
  }

  static boolean isValid(byte @Nullable [] content) {
    return content != null
        && content.length >= BYTES_MIN
        && content.length <= BYTES_MAX
        && content[0] == 1;
  }

  /** Returns the key or the value of a record with this header, or null if the record lacks it. */
  public @Nullable EncodedPart part(LogRecord record) {
    return part(this == KEY ? record.key() : record.value(), record.headers());
  }

  /** Like the other method. The last header of the name counts. */
  public @Nullable EncodedPart part(byte @Nullable [] bytes, List<Header> headers) {
    byte[] last = null;
    for (Header header : headers) {
      if (header.name().equals(headerName)) {
        last = header.value();
      }
    }
    return bytes == null ? null : new EncodedPart(bytes, last);
  }

  /**
   * Returns the headers for a part that was encoded again. Deserializers prefer a header to a
   * frame, so an earlier one is replaced or removed.
   */
  public List<Header> update(List<Header> headers, EncodedPart part) {
    if (!part.mayNameSchema()) {
      return headers;
    }
    List<Header> updated = new ArrayList<>(headers);
    int position = updated.stream().map(Header::name).toList().indexOf(headerName);
    updated.removeIf(header -> header.name().equals(headerName));
    if (part.hasHeader()) {
      updated.add(position < 0 ? updated.size() : position, new Header(headerName, part.header()));
    }
    return updated;
  }
}
