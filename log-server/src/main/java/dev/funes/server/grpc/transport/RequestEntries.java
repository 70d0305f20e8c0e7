package dev.funes.server.grpc.transport;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import java.io.IOException;

/**
 * Counts the entries of an encoded request before it is parsed, because two bytes can become an
 * object of a hundred. An entry is a nested message, a list item or an unknown field.
 */
final class RequestEntries {
  static final int MAX = 500_000;

  /** An estimate for one parsed entry. */
  static final int HEAP_BYTES = 96;

  /** The parser keeps several objects for each unknown field. */
  private static final int UNKNOWN_FIELD_ENTRIES = 4;

  /** The parser's own limit. */
  private static final int DEPTH_MAX = 100;

  private final CodedInputStream in;
  private int entries;

  private RequestEntries(byte[] request) {
    this.in = CodedInputStream.newInstance(request);
  }

  /** Throws {@link BrokerException} above the limit, and IOException for a malformed request. */
  static int count(Descriptor type, byte[] request) throws IOException {
    var counter = new RequestEntries(request);
    counter.message(type, 0);
    return counter.entries;
  }

  private void message(Descriptor type, int depth) throws IOException {
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
      int wireType = WireFormat.getTagWireType(tag);
      if (wireType == WireFormat.WIRETYPE_START_GROUP || depth > DEPTH_MAX) {
        throw new InvalidProtocolBufferException("it has a group, or too many levels");
      }
      if (field != null && field.isPackable() && wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
        packed(field);
      } else if (field == null || wireType != field.getLiteType().getWireType()) {
        add(UNKNOWN_FIELD_ENTRIES);
        in.skipField(tag);
      } else if (field.getType() == FieldDescriptor.Type.MESSAGE) {
        add(1);
        int outer = in.pushLimit(in.readRawVarint32());
        message(field.getMessageType(), depth + 1);
        in.popLimit(outer);
      } else {
        add(field.isRepeated() ? 1 : 0);
        in.skipField(tag);
      }
    }
  }

  private void packed(FieldDescriptor field) throws IOException {
    int outer = in.pushLimit(in.readRawVarint32());
    while (!in.isAtEnd()) {
      add(1);
      in.skipField(field.getNumber() << 3 | field.getLiteType().getWireType());
    }
    in.popLimit(outer);
  }

  private void add(int more) {
    entries += more;
    if (entries > MAX) {
      String message = "a request must have at most " + MAX + " list items and nested messages";
      throw new BrokerException(
          BrokerErrors.overLimit(ErrorCode.LIMIT_EXCEEDED, "request", message, MAX));
    }
  }
}
