package dev.funes.cli.sql;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FilterOptions;
import dev.funes.cli.common.Terminal;
import dev.funes.cli.replay.RangeBound;
import dev.funes.client.Admin;
import dev.funes.client.ReplayRange;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of {@code funes sql} that choose the records to read. */
final class QueryRanges {
  @Option(
      names = "--from",
      showDefaultValue = Visibility.NEVER,
      paramLabel = "WHERE",
      description = "Start of the range, as in 'funes replay'. Default: start.")
  private String from = "start";

  @Option(
      names = "--to",
      showDefaultValue = Visibility.NEVER,
      paramLabel = "WHERE",
      description = "End of the range (exclusive). Default: the end when the query starts.")
  private String to = "end";

  @Mixin private FilterOptions filter = new FilterOptions();

  @Option(
      names = "--table",
      paramLabel = "TOPIC",
      description =
          "In a query of several topics, apply --from, --to, --filter and --key to this one. May be repeated.")
  private List<String> tables = new ArrayList<>();

  private final Clock now = Clock.fixed(Instant.now(), ZoneOffset.UTC);

  /** Throws for invalid syntax, without contacting the cluster. */
  void check() {
    begin().check();
    end().check();
  }

  FilterOptions filter() {
    return filter;
  }

  /** Returns the topics that are read up to their current end. */
  List<String> current(List<String> topics) {
    List<String> limited = limited(topics);
    return topics.stream().filter(topic -> end().isEnd() || !limited.contains(topic)).toList();
  }

  /** Returns a range for each topic, which may also have the partitions of the others. */
  Map<String, ReplayRange> resolve(Admin admin, List<String> topics) {
    List<String> limited = limited(topics);
    List<String> whole = topics.stream().filter(topic -> !limited.contains(topic)).toList();
    Map<String, ReplayRange> ranges = new HashMap<>();
    if (!limited.isEmpty()) {
      ReplayRange range =
          begin().until(end(), admin, limited).withFilter(filter.expression(admin, limited));
      limited.forEach(topic -> ranges.put(topic, range));
    }
    if (!whole.isEmpty()) {
      ReplayRange range =
          new RangeBound("--from", "start", now)
              .until(new RangeBound("--to", "end", now), admin, whole);
      whole.forEach(topic -> ranges.put(topic, range));
    }
    return ranges;
  }

  /** A range that is meant for one side of a join would silently remove the rows of the other. */
  private List<String> limited(List<String> topics) {
    for (String table : tables) {
      if (!topics.contains(table)) {
        throw new CommandFailure(
            ExitCode.USAGE,
            "--table: the query does not read topic '%s'".formatted(Terminal.printable(table)));
      }
    }
    boolean namesNoTopic =
        !(begin().isStart() || begin().isExplicit())
            || !(end().isEnd() || end().isExplicit())
            || !filter.expression().isEmpty();
    if (tables.isEmpty() && topics.size() > 1 && namesNoTopic) {
      throw new CommandFailure(
          ExitCode.USAGE,
          Terminal.printable(
              "the query reads %s; say with --table TOPIC which of them --from, --to, --filter and --key apply to"
                  .formatted(String.join(" and ", topics))));
    }
    return tables.isEmpty() ? topics : tables.stream().distinct().toList();
  }

  private RangeBound begin() {
    return new RangeBound("--from", from, now);
  }

  private RangeBound end() {
    return new RangeBound("--to", to, now);
  }
}
