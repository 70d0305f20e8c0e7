package dev.funes.cli.sql;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.TopicFinder;
import dev.funes.client.Admin;
import dev.funes.client.Cut;
import dev.funes.client.LogPosition;
import dev.funes.client.Replay;
import dev.funes.client.ReplayRange;
import dev.funes.client.SchemaAdmin;
import dev.funes.client.TopicInfo;
import dev.funes.record.SchemaHeader;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The records of one topic that a query reads. Every scan reads the same range.
 *
 * @param recent gives the topic's last records, for the types of an empty range
 */
record TopicSource(
    String topic,
    ReplayRange range,
    ParsedQuery query,
    PartSource keys,
    PartSource values,
    SchemaAdmin registry,
    Supplier<ReplayRange> recent,
    Function<ReplayRange, Replay> replays) {
  private static final int RECENT_RECORDS = 10_000;

  /** Takes the range of all topics of the query. */
  static TopicSource of(
      String topic,
      ReplayRange all,
      ParsedQuery query,
      Admin admin,
      Function<ReplayRange, Replay> replays) {
    TopicInfo info = TopicFinder.find(admin, topic);
    return new TopicSource(
        topic,
        new ReplayRange(
            only(topic, all.from()),
            only(topic, all.to()),
            ReplayRange.Order.BY_PARTITION,
            all.filter()),
        query,
        PartSource.of(SchemaHeader.KEY, info, admin.schemas(), query),
        PartSource.of(SchemaHeader.VALUE, info, admin.schemas(), query),
        admin.schemas(),
        () -> {
          Cut end = admin.cut(List.of(topic), new LogPosition.End());
          return ReplayRange.between(
              admin.cutBefore(end, Math.ceilDiv(RECENT_RECORDS, end.offsets().size())), end);
        },
        replays);
  }

  TopicSource withRecentRecords() {
    return new TopicSource(topic, recent.get(), query, keys, values, registry, recent, replays);
  }

  /** The parts whose fields the query reads. */
  List<PartSource> typedParts() {
    return Stream.of(keys, values)
        .filter(part -> part.which() == SchemaHeader.KEY ? query.usesKeyFields() : query.usesJson())
        .toList();
  }

  private static Cut only(String topic, Cut cut) {
    var offsets = new TreeMap<>(cut.offsets());
    offsets.keySet().removeIf(partition -> !partition.topic().equals(topic));
    if (offsets.isEmpty()) {
      throw new CommandFailure(
          ExitCode.USAGE, "--from and --to include no partition of topic '" + topic + "'");
    }
    return cut.withOffsets(offsets);
  }

  /** How much of the range lies before a position. */
  long percentAt(Cut position) {
    return 100 * offsetsBefore(position) / Math.max(1, offsetCount());
  }

  long offsetCount() {
    return offsetsBefore(range.end());
  }

  private long offsetsBefore(Cut cut) {
    return cut.offsets().entrySet().stream()
        .mapToLong(each -> each.getValue() - range.from().offset(each.getKey()))
        .sum();
  }
}
