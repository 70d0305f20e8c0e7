package dev.funes.group;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Reads the subscriptions, and reads and writes the assignments, of groups with the protocol type
 * {@code consumer}. Every version of them starts with the same fields. Clients may send any bytes.
 */
public final class ConsumerProtocol {
  public static final String TYPE = "consumer";

  /** An assigned partition. It need not exist. */
  public record Partition(String topic, int partition) {}

  /**
   * A member's metadata.
   *
   * @param owned what a cooperative member keeps consuming while it rejoins
   */
  public record Subscription(SortedSet<String> topics, List<Partition> owned) {}

  /**
   * What the leader sent to a member.
   *
   * @param hasUserData true if the assignor added data of its own
   */
  public record Assignment(List<Partition> partitions, boolean hasUserData) {}

  private ConsumerProtocol() {}

  /** True if the members of a group of this type have subscriptions that this class can read. */
  public static boolean isUsedBy(String protocolType) {
    return protocolType.equals(TYPE);
  }

  /** The topics in a member's metadata; none if it is malformed. */
  public static SortedSet<String> topics(String protocolType, OpaqueBytes metadata) {
    Subscription subscription = isUsedBy(protocolType) ? subscription(metadata) : null;
    return subscription == null ? new TreeSet<>() : subscription.topics();
  }

  /** The partitions in a member's assignment; none if it is malformed. */
  public static List<Partition> partitions(String protocolType, OpaqueBytes bytes) {
    Assignment assignment = isUsedBy(protocolType) ? assignment(bytes) : null;
    return assignment == null ? List.of() : assignment.partitions();
  }

  /** Returns null if the bytes are malformed. */
  public static @Nullable Subscription subscription(OpaqueBytes metadata) {
    try {
      ByteBuffer in = ByteBuffer.wrap(metadata.toArray());
      short version = in.getShort();
      SortedSet<String> topics = new TreeSet<>();
      for (int i = in.getInt(); i > 0; i--) {
        topics.add(text(in));
      }
      skipUserData(in);
      // Some eager clients claim version 1, but send only the fields of version 0.
      return new Subscription(
          topics, version > 0 && in.hasRemaining() ? readPartitions(in) : List.of());
    } catch (BufferUnderflowException e) {
      return null;
    }
  }

  /** Returns null if the bytes are malformed. No bytes at all are an empty assignment. */
  public static @Nullable Assignment assignment(OpaqueBytes bytes) {
    if (bytes.size() == 0) {
      return new Assignment(List.of(), false);
    }
    try {
      ByteBuffer in = ByteBuffer.wrap(bytes.toArray());
      in.getShort();
      return new Assignment(readPartitions(in), skipUserData(in) > 0);
    } catch (BufferUnderflowException e) {
      return null;
    }
  }

  /** Writes version 0, which has all fields of the later ones. */
  public static OpaqueBytes encodeAssignment(List<Partition> partitions) {
    Map<String, List<Integer>> byTopic = new TreeMap<>();
    partitions.forEach(
        each -> byTopic.computeIfAbsent(each.topic, _ -> new ArrayList<>()).add(each.partition));
    int size = Short.BYTES + Integer.BYTES * (2 + partitions.size());
    for (String topic : byTopic.keySet()) {
      size += Short.BYTES + topic.getBytes(StandardCharsets.UTF_8).length + Integer.BYTES;
    }
    ByteBuffer out = ByteBuffer.allocate(size).putShort((short) 0).putInt(byTopic.size());
    byTopic.forEach((topic, numbers) -> {
      byte[] name = topic.getBytes(StandardCharsets.UTF_8);
      out.putShort((short) name.length).put(name).putInt(numbers.size());
      numbers.forEach(out::putInt);
    });
    return OpaqueBytes.copyOf(out.putInt(0).array());
  }

  private static List<Partition> readPartitions(ByteBuffer in) {
    List<Partition> partitions = new ArrayList<>();
    for (int i = in.getInt(); i > 0; i--) {
      String topic = text(in);
      for (int j = in.getInt(); j > 0; j--) {
        partitions.add(new Partition(topic, in.getInt()));
      }
    }
    return partitions;
  }

  /** Returns its length. */
  private static int skipUserData(ByteBuffer in) {
    int length = in.hasRemaining() ? Math.max(0, in.getInt()) : 0;
    if (length > in.remaining()) {
      throw new BufferUnderflowException();
    }
    in.position(in.position() + length);
    return length;
  }

  private static String text(ByteBuffer in) {
    byte[] utf8 = new byte[Short.toUnsignedInt(in.getShort())];
    in.get(utf8);
    return new String(utf8, StandardCharsets.UTF_8);
  }
}
