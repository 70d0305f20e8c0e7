package dev.funes.cli.replay;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ExitCode;
import dev.funes.client.Admin;
import dev.funes.client.CleanupPolicy;
import dev.funes.client.ErrorCode;
import dev.funes.client.FunesException;
import dev.funes.client.PartitionDescription;
import dev.funes.client.ReplayRange;
import dev.funes.client.TopicInfo;
import dev.funes.client.TopicPartition;
import dev.funes.client.TopicSettings;
import dev.funes.record.Compression;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Compares how the target of {@code --into} stores records with how their sources do. */
record CopyStorage(Admin admin, TopicInfo target) {
  /** What the added headers of a record take after compression, roughly. */
  private static final int HEADER_BYTES = 16;

  private static final int SAMPLED_PARTITIONS_MAX = 8;

  /** Returns the codec of the first compressed batch at the start of a range, or the fallback. */
  Compression codec(ReplayRange range, Compression fallback) {
    List<Compression> found = new ArrayList<>();
    List<TopicPartition> sampled =
        range.from().offsets().keySet().stream()
            .filter(each -> offsets(range, each) > 0)
            .limit(SAMPLED_PARTITIONS_MAX)
            .toList();
    for (TopicPartition each : sampled) {
      long from = range.from().offset(each);
      try {
        admin
            .mirrors()
            .read(
                admin.topic(each.topic()),
                each.partition(),
                from,
                from + 1,
                read -> read.batches().forEach(batch -> found.add(batch.compression())));
      } catch (FunesException e) {
        // An earlier run may have copied this offset before it expired.
        if (e.code() != ErrorCode.OFFSET_OUT_OF_RANGE) {
          throw e;
        }
      }
    }
    return found.stream().filter(each -> each != Compression.NONE).findFirst().orElse(fallback);
  }

  /**
   * Prints a note for each way in which the target keeps less than a source.
   *
   * @param mayOverflow false to throw {@link CommandFailure} instead if the range does not fit the
   *     target's retention size
   */
  void check(ReplayRange range, boolean mayOverflow, PrintWriter err) {
    String name = target.name();
    List<String> sources = topics(range);
    for (String each : sources) {
      TopicInfo source = admin.topic(each);
      if (policy(target).compacts() && !policy(source).compacts()) {
        err.println(
            "note: unlike %s, %s keeps only the last record of each key".formatted(each, name));
      }
      if (limit(target, TopicSettings::retentionMillis)
          < limit(source, TopicSettings::retentionMillis)) {
        err.println("note: %s has a shorter retention than %s".formatted(name, each));
      }
    }
    long limit = limit(target, TopicSettings::retentionBytes);
    if (limit == Long.MAX_VALUE) {
      return;
    }
    double added = sources.stream().mapToDouble(each -> estimatedBytes(range, each)).sum();
    long present =
        admin.describeTopic(name).partitions().stream()
            .mapToLong(each -> orZero(each.sizeBytes()))
            .sum();
    if (added > 0 && (present + added) / target.partitionCount() > limit) {
      String problem =
          "the copy may take %s beyond its retention.bytes of %d, which deletes its oldest records"
              .formatted(name, limit);
      if (!mayOverflow) {
        throw new CommandFailure(
            ExitCode.USAGE, problem + "; raise the limit, or add --allow-data-loss");
      }
      err.println("note: " + problem);
    }
  }

  /** Assumes that the records of a partition have equal sizes, and that all are selected. */
  private double estimatedBytes(ReplayRange range, String topic) {
    double bytes = 0;
    for (PartitionDescription each : admin.describeTopic(topic).partitions()) {
      double all =
          Math.max(1.0, (double) (orZero(each.endOffset()) - orZero(each.logStartOffset())));
      double perOffset = orZero(each.sizeBytes()) / all;
      // The minimum keeps the gaps of a compacted partition from counting as records.
      bytes +=
          offsets(range, new TopicPartition(topic, each.partition()))
              * (perOffset + Math.min(perOffset, HEADER_BYTES));
    }
    return bytes;
  }

  private static long offsets(ReplayRange range, TopicPartition partition) {
    return range.from().offsets().containsKey(partition)
        ? range.to().offset(partition) - range.from().offset(partition)
        : 0;
  }

  private static long limit(TopicInfo topic, Function<TopicSettings, @Nullable Long> setting) {
    Long value = setting.apply(topic.settings());
    return value == null || value < 0 || !policy(topic).hasRetention() ? Long.MAX_VALUE : value;
  }

  private static CleanupPolicy policy(TopicInfo topic) {
    return Objects.requireNonNullElse(topic.cleanup().policy(), CleanupPolicy.DELETE);
  }

  private static List<String> topics(ReplayRange range) {
    return range.from().offsets().keySet().stream().map(TopicPartition::topic).distinct().toList();
  }

  private static long orZero(@Nullable Long value) {
    return value == null ? 0 : value;
  }
}
