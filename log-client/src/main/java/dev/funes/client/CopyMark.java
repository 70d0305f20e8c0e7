package dev.funes.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.record.Header;
import dev.funes.record.LogRecord;
import dev.funes.record.MessageHeaders;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Writes and parses the headers that hold a copied record's origin and the copy's progress. */
final class CopyMark {
  static final String REPLAY = "funes-replay";
  private static final String TOPIC = "funes-source-topic";
  private static final String PARTITION = "funes-source-partition";
  private static final String OFFSET = "funes-source-offset";
  private static final String TIMESTAMP = "funes-source-timestamp";

  /**
   * On the last record of each batch: the source offsets below which all records for this target
   * partition have been copied.
   */
  private static final String POSITION = "funes-replay-position";

  /** Accompanies the position: the ids of the source topics that its offsets refer to. */
  private static final String TOPIC_IDS = "funes-replay-topic-ids";

  /**
   * Accompanies the position once the target has grown: the number of partitions that the copy
   * uses.
   */
  private static final String PARTITION_COUNT = "funes-replay-partitions";

  private static final List<String> COPY_HEADERS =
      List.of(REPLAY, TOPIC, PARTITION, OFFSET, TIMESTAMP, POSITION, TOPIC_IDS, PARTITION_COUNT);

  private static final String EXCHANGE_TOPIC_PREFIX = "exchange.";

  private CopyMark() {}

  /** Returns the filter that selects a copy's records. */
  static String filter(String id) {
    return "headers[\"%s\"] == \"%s\"".formatted(REPLAY, id);
  }

  /** Returns the filter that selects a copy's records with a position header. */
  static String positionFilter(String id) {
    return "%s && \"%s\" in headers".formatted(filter(id), POSITION);
  }

  /**
   * Returns the record to write. Its origin headers replace those of an earlier copy.
   *
   * @param position the copy's position for the last record of a batch; otherwise null
   * @param topics has the source ids and the partition count, which are written with the position
   */
  static ProducerRecord copy(
      ConsumedRecord source,
      TopicPartition target,
      String id,
      @Nullable SortedMap<TopicPartition, Long> position,
      CopyTopics topics) {
    LogRecord record = source.record();
    List<Header> headers = new ArrayList<>(record.headers());
    headers.removeIf(header -> COPY_HEADERS.contains(header.name()));
    if (target.topic().startsWith(EXCHANGE_TOPIC_PREFIX)) {
      // An exchange skips the records with this header as already routed.
      headers.removeIf(header -> header.name().equals(MessageHeaders.EXCHANGE));
    }
    headers.add(header(TOPIC, source.topic()));
    headers.add(header(PARTITION, Integer.toString(source.partition())));
    headers.add(header(OFFSET, Long.toString(record.offset())));
    headers.add(header(TIMESTAMP, Long.toString(record.timestampMillis())));
    headers.add(header(REPLAY, id));
    if (position != null) {
      headers.add(header(POSITION, print(position, each -> each.topic() + "/" + each.partition())));
      headers.add(header(TOPIC_IDS, print(topics.sourceIds(), name -> name)));
      if (topics.hasUnusedPartitions()) {
        headers.add(header(PARTITION_COUNT, Integer.toString(topics.partitionCount())));
      }
    }
    return new ProducerRecord(
        target.topic(),
        target.partition(),
        record.key(),
        record.value(),
        headers,
        record.timestampMillis());
  }

  /** Returns a record's position header, or null if it is missing or malformed. */
  static @Nullable SortedMap<TopicPartition, Long> position(LogRecord record) {
    return parse(record, POSITION, CopyMark::partition);
  }

  /** The source topic ids that a record carries; empty for a position without that header. */
  static Map<String, Long> topicIds(LogRecord record) {
    SortedMap<String, Long> ids = parse(record, TOPIC_IDS, name -> name);
    return ids == null ? Map.of() : ids;
  }

  /**
   * The partition count that a record with a position carries, or 0. Only the last header counts,
   * because a stored copy can have its source's before its own position.
   */
  static int partitionCount(LogRecord record) {
    List<Header> headers = record.headers();
    return number(headers.subList(headers.size() - 1, headers.size()), PARTITION_COUNT);
  }

  static int sourcePartition(LogRecord record) {
    return number(record.headers(), PARTITION);
  }

  /** Returns 0 if the header is missing or malformed. */
  private static int number(List<Header> headers, String name) {
    String text = RequestHeaders.text(headers, name);
    try {
      return text == null ? 0 : Math.max(0, Integer.parseInt(text));
    } catch (NumberFormatException e) {
      return 0; // Another program wrote this header.
    }
  }

  private static <K> String print(Map<K, Long> numbers, Function<K, String> key) {
    return numbers.entrySet().stream()
        .map(entry -> key.apply(entry.getKey()) + "=" + entry.getValue())
        .collect(Collectors.joining(","));
  }

  private static <K> @Nullable SortedMap<K, Long> parse(
      LogRecord record, String name, Function<String, K> key) {
    for (int i = record.headers().size() - 1; i >= 0; i--) {
      Header header = record.headers().get(i);
      byte[] value = header.value();
      if (header.name().equals(name) && value != null) {
        return parse(new String(value, UTF_8), key);
      }
    }
    return null;
  }

  private static <K> @Nullable SortedMap<K, Long> parse(String text, Function<String, K> key) {
    SortedMap<K, Long> numbers = new TreeMap<>();
    try {
      for (String part : text.split(",", -1)) {
        int equals = part.lastIndexOf('=');
        numbers.put(
            key.apply(part.substring(0, equals)), Long.parseLong(part.substring(equals + 1)));
      }
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      return null; // Another program wrote this header.
    }
    return numbers;
  }

  private static TopicPartition partition(String text) {
    int slash = text.lastIndexOf('/');
    return new TopicPartition(
        text.substring(0, slash), Integer.parseInt(text.substring(slash + 1)));
  }

  private static Header header(String name, String value) {
    return new Header(name, value.getBytes(UTF_8));
  }
}
