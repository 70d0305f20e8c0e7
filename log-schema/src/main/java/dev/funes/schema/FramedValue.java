package dev.funes.schema;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A value in the wire format of Confluent's serializers: a zero byte, a schema id of four bytes,
 * for Protobuf the indexes of the message type, and the payload.
 *
 * @param schema the schema of the payload; for Protobuf, with the message type of the frame
 * @param payload the value after the header, which may share its bytes with the framed value
 */
public record FramedValue(Schema schema, ByteBuffer payload) {
  private static final int HEADER_BYTES = 5;
  private static final int FIRST_TAG = 1 << 3;

  /**
   * Reads the schema id of the remaining bytes of {@code framed}, without consuming them.
   *
   * @throws InvalidValueException if the value has no frame
   */
  public static int schemaId(ByteBuffer framed) {
    if (framed.remaining() < HEADER_BYTES || framed.get(framed.position()) != 0) {
      throw new InvalidValueException(
          "the value does not start with a zero byte and a schema id of four bytes");
    }
    return framed.slice().getInt(1);
  }

  /**
   * Splits a framed value, given the schema that its {@link #schemaId} names.
   *
   * @throws InvalidValueException if the header is malformed or names an unknown message type
   */
  public static FramedValue read(Schema schema, ByteBuffer framed) {
    return read(schema, framed, BytesFraming.WITHOUT_LENGTH);
  }

  public static FramedValue read(Schema schema, ByteBuffer framed, BytesFraming framing) {
    schemaId(framed);
    ByteBuffer rest = framed.slice().position(HEADER_BYTES);
    if (schema.type() != SchemaType.PROTOBUF) {
      return new FramedValue(
          schema, schema.isAvroBytes() ? framing.toValue(rest.slice()) : rest.slice());
    }
    try {
      ByteBuffer indexed = rest.slice();
      return readIndexes(schema, indexed, indexed);
    } catch (InvalidValueException e) {
      // The serializer of KafkaJS writes no indexes, so its payload starts here, with a field tag.
      if (!rest.hasRemaining() || Byte.toUnsignedInt(rest.get(HEADER_BYTES)) >= FIRST_TAG) {
        return new FramedValue(schema, rest.slice());
      }
      throw e;
    }
  }

  /** Takes a value without a frame, and the rest of the header that names its schema. */
  public static FramedValue ofHeader(Schema schema, ByteBuffer indexes, ByteBuffer value) {
    if (schema.type() == SchemaType.PROTOBUF && indexes.hasRemaining()) {
      return readIndexes(schema, indexes.slice(), value);
    }
    return new FramedValue(
        schema, schema.isAvroBytes() ? BytesFraming.WITHOUT_LENGTH.toValue(value.slice()) : value);
  }

  /** Returns the indexes of the message type as a frame or a header has them. */
  public static byte[] indexes(Schema schema) {
    byte[] frame = write(0, schema, new byte[0], BytesFraming.WITH_LENGTH);
    return Arrays.copyOfRange(frame, HEADER_BYTES, frame.length);
  }

  /** Consumes the indexes. The payload may be the same buffer. */
  private static FramedValue readIndexes(Schema schema, ByteBuffer rest, ByteBuffer payload) {
    try {
      CodedInputStream in = CodedInputStream.newInstance(rest.slice());
      int count = in.readSInt32();
      if (count < 0 || count > SchemaLimits.DEPTH_MAX) {
        throw new InvalidValueException("the frame has an invalid count of message indexes");
      }
      List<Integer> indexes = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        indexes.add(in.readSInt32());
      }
      rest.position(in.getTotalBytesRead());
      return new FramedValue(
          schema.message(count == 0 ? List.of(0) : indexes, payload), payload.slice());
    } catch (IOException e) {
      throw new InvalidValueException("the message indexes of the frame are malformed");
    }
  }

  /** Frames a payload that {@code schema} has encoded. */
  public static byte[] write(int schemaId, Schema schema, byte[] payload) {
    return write(schemaId, schema, payload, BytesFraming.WITHOUT_LENGTH);
  }

  public static byte[] write(int schemaId, Schema schema, byte[] payload, BytesFraming framing) {
    var bytes = new ByteArrayOutputStream(payload.length + 2 * HEADER_BYTES);
    bytes.writeBytes(ByteBuffer.allocate(HEADER_BYTES).putInt(1, schemaId).array());
    List<Integer> indexes = schema.messageIndexes();
    if (indexes.equals(List.of(0))) {
      bytes.write(0);
    } else if (!indexes.isEmpty()) {
      try {
        CodedOutputStream out = CodedOutputStream.newInstance(bytes, 32);
        out.writeSInt32NoTag(indexes.size());
        for (int index : indexes) {
          out.writeSInt32NoTag(index);
        }
        out.flush();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    bytes.writeBytes(schema.isAvroBytes() ? framing.toPayload(payload) : payload);
    return bytes.toByteArray();
  }
}
