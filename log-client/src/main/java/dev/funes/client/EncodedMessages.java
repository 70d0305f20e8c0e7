package dev.funes.client;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;

/** Parses the arguments that are encoded messages, which keep generated types out of the API. */
final class EncodedMessages {
  private EncodedMessages() {}

  static <T> T parse(Parser<T> parser, byte[] message, String name) {
    try {
      return parser.parseFrom(message);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalArgumentException(name + ": not the expected message", e);
    }
  }
}
