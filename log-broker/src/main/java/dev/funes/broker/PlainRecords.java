package dev.funes.broker;

import com.google.protobuf.UnsafeByteOperations;
import dev.funes.proto.v1.Record;
import dev.funes.record.Header;
import dev.funes.record.LogRecord;

/** Converts records to {@code Record} messages, which share their bytes. */
public final class PlainRecords {
  private PlainRecords() {}

  public static Record of(LogRecord logged) {
    Record.Builder plain =
        Record.newBuilder().setOffset(logged.offset()).setTimestampMillis(logged.timestampMillis());
    byte[] key = logged.key();
    if (key != null) {
      plain.setKey(UnsafeByteOperations.unsafeWrap(key));
    }
    byte[] value = logged.value();
    if (value != null) {
      plain.setValue(UnsafeByteOperations.unsafeWrap(value));
    }
    for (Header header : logged.headers()) {
      var encoded = dev.funes.proto.v1.Header.newBuilder().setName(header.name());
      byte[] headerValue = header.value();
      if (headerValue != null) {
        encoded.setValue(UnsafeByteOperations.unsafeWrap(headerValue));
      }
      plain.addHeaders(encoded.build());
    }
    return plain.build();
  }
}
