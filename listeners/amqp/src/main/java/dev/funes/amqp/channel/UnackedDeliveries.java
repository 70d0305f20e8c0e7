package dev.funes.amqp.channel;

import dev.funes.amqp.wire.ReplyCode;
import dev.funes.gateway.ReceivedMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The deliveries of one channel that the client has not acknowledged, by delivery tag. */
final class UnackedDeliveries {

  /**
   * One delivery.
   *
   * @param consumer null for {@code basic.get}
   */
  record Entry(long tag, ReceivedMessage message, @Nullable AmqpConsumer consumer) {}

  private final NavigableMap<Long, Entry> entries = new TreeMap<>();
  private long lastTag;

  long nextTag() {
    return ++lastTag;
  }

  void add(Entry entry) {
    entries.put(entry.tag(), entry);
  }

  /** Removes what an acknowledgement refers to. With {@code multiple}, the tag 0 means all. */
  List<Entry> remove(long tag, boolean multiple) {
    if (multiple && tag == 0) {
      return removeAll();
    }
    Entry entry = entries.get(tag);
    if (entry == null) {
      throw ReplyCode.PRECONDITION_FAILED.error(
          "unknown delivery tag " + Long.toUnsignedString(tag));
    }
    if (multiple) {
      return take(entries.headMap(tag, true));
    }
    entries.remove(tag);
    return List.of(entry);
  }

  List<Entry> removeAll() {
    return take(entries);
  }

  private static List<Entry> take(Map<Long, Entry> range) {
    List<Entry> taken = new ArrayList<>(range.values());
    range.clear();
    return taken;
  }
}
