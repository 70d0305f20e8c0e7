package dev.funes.cli.replay;

import dev.funes.cli.common.OptionValues;
import dev.funes.cli.common.TopicFinder;
import dev.funes.cli.format.PositionArgument;
import dev.funes.cli.format.TimeFormat;
import dev.funes.cli.offsets.PartitionName;
import dev.funes.client.Admin;
import dev.funes.client.CommittedOffset;
import dev.funes.client.Cut;
import dev.funes.client.LogPosition;
import dev.funes.client.ReplayRange;
import dev.funes.client.TopicPartition;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The value of {@code --from} or {@code --to}: one position for all partitions, a bookmark, or a
 * list of {@code TOPIC/PARTITION=OFFSET}. A time in such a list also selects records by their
 * timestamps.
 */
public record RangeBound(String option, String text, InstantSource clock) {
  private static final String BOOKMARK = "bookmark:";

  /** True if the text lists an offset for each partition. */
  public boolean isExplicit() {
    return !isBookmark() && text.indexOf('=') >= 0;
  }

  private boolean isBookmark() {
    return text.startsWith(BOOKMARK);
  }

  /** Looks for a bookmark without a group in this one, unless it is null. */
  RangeBound inGroup(@Nullable String group) {
    return group != null && isBookmark() && !text.contains("/")
        ? new RangeBound(option, BOOKMARK + group + "/" + text.substring(BOOKMARK.length()), clock)
        : this;
  }

  private boolean is(Class<? extends PositionArgument> kind) {
    return !isExplicit() && !isBookmark() && kind.isInstance(place());
  }

  /** Throws IllegalArgumentException for invalid syntax, without contacting the cluster. */
  public void check() {
    if (isExplicit()) {
      var _ = parts();
      var _ = listedTime();
    } else if (!isBookmark()) {
      var _ = place();
    }
  }

  private List<CommittedOffset> parts() {
    return Stream.of(text.split(",", -1))
        .filter(part -> !part.startsWith("@"))
        .map(part -> OptionValues.parse(option, part, PartitionName::parseCommit))
        .toList();
  }

  private Optional<Long> listedTime() {
    return Stream.of(text.split(",", -1))
        .filter(part -> part.startsWith("@"))
        .map(part ->
            OptionValues.parse(
                option, part.substring(1), typed -> TimeFormat.parseTimestamp(typed, clock)))
        .findFirst();
  }

  PositionArgument place() {
    return OptionValues.parse(option, text, typed -> PositionArgument.parse(typed, clock));
  }

  /** True if the position is a duration before now or a count before the log end. */
  boolean isRelative() {
    return (text.startsWith("@") && TimeFormat.isRelative(text.substring(1)))
        || is(PositionArgument.BeforeEnd.class);
  }

  /** True if the position is the end of every partition. */
  public boolean isEnd() {
    return is(PositionArgument.End.class);
  }

  /** True if the position is the start of every partition. */
  public boolean isStart() {
    return is(PositionArgument.Start.class);
  }

  /** Resolves the range from this position to another one. */
  public ReplayRange until(RangeBound end, Admin admin, List<String> topics) {
    Map.Entry<Cut, Cut> cuts = common(resolve(admin, topics), end.resolve(admin, topics));
    if (cuts.getKey().offsets().isEmpty()) {
      throw new IllegalArgumentException("--from and --to have no partition in common");
    }
    return ReplayRange.between(cuts.getKey(), cuts.getValue());
  }

  Cut resolve(Admin admin, List<String> topics) {
    if (isExplicit()) {
      return explicit(admin, topics);
    } else if (isBookmark()) {
      return BookmarkCut.resolve(
          admin, text.substring(BOOKMARK.length()), cut(admin, topics, new LogPosition.Start()));
    }
    return switch (place()) {
      case PositionArgument.Start _ -> cut(admin, topics, new LogPosition.Start());
      case PositionArgument.End _ -> cut(admin, topics, new LogPosition.End());
      case PositionArgument.AtTime(long millis) ->
          cut(admin, topics, new LogPosition.Timestamp(millis));
      case PositionArgument.At at -> {
        Cut cut = within(admin, topics, at.offset());
        if (cut.offsets().values().stream().allMatch(offset -> offset < at.offset())) {
          at.requireNotATime(clock);
        }
        yield cut;
      }
      case PositionArgument.BeforeEnd(long count) ->
          admin.cutBefore(cut(admin, topics, new LogPosition.End()), count);
    };
  }

  private static Cut cut(Admin admin, List<String> topics, LogPosition position) {
    for (String topic : topics) {
      var _ = TopicFinder.find(admin, topic);
    }
    return admin.cut(topics, position);
  }

  /**
   * The offset, or the end of a shorter log. A read from a deleted offset must fail, so that stays.
   */
  private static Cut within(Admin admin, List<String> topics, long offset) {
    SortedMap<TopicPartition, Long> offsets =
        new TreeMap<>(cut(admin, topics, new LogPosition.At(offset)).offsets());
    offsets.replaceAll((_, found) -> Math.min(offset, found));
    return new Cut(offsets);
  }

  private Cut explicit(Admin admin, List<String> topics) {
    SortedMap<TopicPartition, Long> offsets = new TreeMap<>();
    for (CommittedOffset offset : parts()) {
      String topic = offset.partition().topic();
      if (!topics.contains(topic)) {
        throw new IllegalArgumentException(
            option + ": '" + topic + "' is not one of the replayed topics");
      }
      int count = TopicFinder.find(admin, topic).partitionCount();
      TopicFinder.requirePartition(topic, count, offset.partition().partition());
      offsets.put(offset.partition(), offset.offset());
    }
    Map<TopicPartition, LogPosition> places = new HashMap<>();
    offsets.forEach((partition, offset) -> places.put(partition, new LogPosition.At(offset)));
    Set<TopicPartition> beyond = new HashSet<>(offsets.keySet());
    admin
        .listOffsets(places)
        .forEach((partition, found) -> {
          if (found.offset() >= offsets.getOrDefault(partition, 0L)) {
            beyond.remove(partition);
          }
        });
    admin
        .end(beyond)
        .offsets()
        .forEach((partition, end) -> offsets.merge(partition, end, Math::min));
    return listedTime()
        .map(millis -> new Cut(offsets, new Cut.Time(millis, offsets)))
        .orElseGet(() -> new Cut(offsets));
  }

  /** Formats a cut in the syntax that this class parses. */
  static String print(Cut cut) {
    Cut.Time time = cut.time();
    return (time == null ? "" : "@" + time.millis() + "ms,")
        + cut.offsets().entrySet().stream()
            .map(entry -> PartitionName.print(entry.getKey()) + "=" + entry.getValue())
            .collect(Collectors.joining(","));
  }

  /** Restricts both cuts to their common partitions, and raises each end to at least its start. */
  private static Map.Entry<Cut, Cut> common(Cut from, Cut to) {
    SortedMap<TopicPartition, Long> begin = new TreeMap<>(from.offsets());
    begin.keySet().retainAll(to.offsets().keySet());
    SortedMap<TopicPartition, Long> end = new TreeMap<>(to.offsets());
    end.keySet().retainAll(begin.keySet());
    end.replaceAll((partition, offset) -> Math.max(offset, from.offset(partition)));
    return Map.entry(from.withOffsets(begin), to.withOffsets(end));
  }
}
