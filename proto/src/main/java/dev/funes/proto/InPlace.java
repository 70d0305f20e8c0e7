package dev.funes.proto;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.Status;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;

/**
 * A marshaller that reads each message into one array and lets its {@code bytes} fields refer to
 * that array. gRPC's default marshaller copies those fields again, and they make up nearly all of a
 * message with record batches. Thread-safe.
 *
 * @param <M> the message type
 */
public final class InPlace<M extends MessageLite> implements Marshaller<M> {
  private final Marshaller<M> usual;
  private final Parser<M> parser;

  /**
   * Creates a marshaller.
   *
   * @param usual gRPC's default marshaller, used for writing and for reading compressed messages
   */
  public InPlace(Marshaller<M> usual, Parser<M> parser) {
    this.usual = usual;
    this.parser = parser;
  }

  /** A message that has been read already, which this marshaller does not copy again. */
  public static final class Bytes extends ByteArrayInputStream implements KnownLength {
    /** Wraps exactly one message. */
    public Bytes(byte[] message) {
      super(message);
    }

    private byte[] array() {
      return buf;
    }
  }

  /** Reads all bytes of a message. */
  public static byte[] read(InputStream stream) throws IOException {
    if (!(stream instanceof KnownLength)) {
      return stream.readAllBytes();
    }
    byte[] bytes = new byte[stream.available()];
    if (stream.readNBytes(bytes, 0, bytes.length) < bytes.length) {
      throw new InvalidProtocolBufferException("the message is shorter than its declared length");
    }
    return bytes;
  }

  @Override
  public InputStream stream(M message) {
    return usual.stream(message);
  }

  @Override
  public M parse(InputStream stream) {
    if (!(stream instanceof KnownLength)) {
      return usual.parse(stream);
    }
    try {
      byte[] bytes = stream instanceof Bytes read ? read.array() : read(stream);
      CodedInputStream coder = UnsafeByteOperations.unsafeWrap(bytes).newCodedInput();
      coder.enableAliasing(true);
      M message = parser.parseFrom(coder);
      coder.checkLastTagWas(0);
      // Memory limits count serialized sizes, so a message must not retain a larger array.
      return message.getSerializedSize() < bytes.length ? parser.parseFrom(bytes) : message;
    } catch (IOException e) {
      throw Status.INTERNAL
          .withDescription("not a well-formed protobuf message")
          .withCause(e)
          .asRuntimeException();
    }
  }
}
