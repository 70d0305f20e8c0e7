package dev.funes.group;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Reads the subscriptions and assignments of groups with the protocol type {@code consumer}. Every
 * version of them starts with the same fields. Clients may send any bytes, so bytes that cannot be
 * read count as empty.
 */
public final class ConsumerProtocol {
  private static final String TYPE = "consumer";

  /** An assigned partition. It need not exist. */
  public record Partition(String topic, int partition) {}

  private ConsumerProtocol() {}

  /** True if the members of a group of this type have subscriptions that this class can read. */
  public static boolean isUsedBy(String protocolType) {
    return protocolType.equals(TYPE);
  }

  /** The topics in a member's metadata. */
  public static SortedSet<String> topics(String protocolType, OpaqueBytes metadata) {
    SortedSet<String> topics = new TreeSet<>();
    if (protocolType.equals(TYPE)) {
      try {
        ByteBuffer in = afterVersion(metadata);
        for (int i = in.getInt(); i > 0; i--) {
          topics.add(text(in));
        }
      } catch (BufferUnderflowException e) {
        topics.clear();
      }
    }
    return topics;
  }

  /** The partitions in a member's assignment. */
  public static List<Partition> partitions(String protocolType, OpaqueBytes assignment) {
    List<Partition> partitions = new ArrayList<>();
    if (protocolType.equals(TYPE)) {
      try {
        ByteBuffer in = afterVersion(assignment);
        for (int i = in.getInt(); i > 0; i--) {
          String topic = text(in);
          for (int j = in.getInt(); j > 0; j--) {
            partitions.add(new Partition(topic, in.getInt()));
          }
        }
      } catch (BufferUnderflowException e) {
        partitions.clear();
      }
    }
    return partitions;
  }

  private static ByteBuffer afterVersion(OpaqueBytes bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes.toArray());
    in.getShort();
    return in;
  }

  private static String text(ByteBuffer in) {
    byte[] utf8 = new byte[Short.toUnsignedInt(in.getShort())];
    in.get(utf8);
    return new String(utf8, StandardCharsets.UTF_8);
  }
}
