package dev.funes.aws.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.aws.api.ActionParams;
import dev.funes.aws.api.AwsException;
import dev.funes.aws.api.AwsText;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/** The attributes of a message, sorted by name. */
public record MessageAttributes(List<MessageAttribute> all) {
  public static final int COUNT_MAX = 10;
  public static final MessageAttributes NONE = new MessageAttributes(List.of());

  public MessageAttributes {
    all = all.stream().sorted(Comparator.comparing(MessageAttribute::name)).toList();
  }

  /** Reads the result of {@link ActionParams#structureMap}. Throws InvalidParameterValue. */
  public static MessageAttributes read(Map<String, ActionParams> attributes) {
    return read(attributes, COUNT_MAX);
  }

  /** Like {@link #read(Map)}, with another limit than that of SQS. */
  public static MessageAttributes read(Map<String, ActionParams> attributes, int countMax) {
    if (attributes.size() > countMax) {
      throw AwsException.invalid(
          "a message must have at most %d attributes, had %d"
              .formatted(countMax, attributes.size()));
    }
    List<MessageAttribute> all = new ArrayList<>();
    attributes.forEach((name, value) -> all.add(MessageAttribute.read(name, value)));
    return all.isEmpty() ? NONE : new MessageAttributes(all);
  }

  public boolean isEmpty() {
    return all.isEmpty();
  }

  /** What the attributes add to the size of a message: their names, types and values. */
  public int bytes() {
    int bytes = 0;
    for (MessageAttribute each : all) {
      bytes +=
          each.name().getBytes(UTF_8).length
              + each.dataType().getBytes(UTF_8).length
              + each.value().length;
    }
    return bytes;
  }

  /** The digest that clients verify. It covers the whole type, including a label. */
  public String md5() {
    ByteBuffer encoded = ByteBuffer.allocate(bytes() + all.size() * (3 * Integer.BYTES + 1));
    for (MessageAttribute each : all) {
      putSized(encoded, each.name().getBytes(UTF_8));
      putSized(encoded, each.dataType().getBytes(UTF_8));
      encoded.put((byte) (each.isBinary() ? 2 : 1));
      putSized(encoded, each.value());
    }
    return AwsText.md5(encoded.array());
  }

  private static void putSized(ByteBuffer buffer, byte[] bytes) {
    buffer.putInt(bytes.length).put(bytes);
  }
}
