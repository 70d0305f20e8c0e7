package dev.funes.cli.consume;

import dev.funes.cli.common.ArgumentRules;
import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.DecodeOption;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FilterOptions;
import dev.funes.cli.common.Hints;
import dev.funes.cli.common.InterruptHandler;
import dev.funes.cli.common.IsolationOption;
import dev.funes.cli.common.OptionValues;
import dev.funes.cli.common.ProgressLine;
import dev.funes.cli.common.StandardStreams;
import dev.funes.cli.format.ByteSink;
import dev.funes.cli.format.PositionArgument;
import dev.funes.cli.format.RecordFormat;
import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.Consumer;
import dev.funes.client.GroupOptions;
import dev.funes.client.TopicPartition;
import dev.funes.record.TimeWindow;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code funes consume}. */
@Command(
    name = "consume",
    description = {
      "Print records from one or more topics.",
      "By default, start at the beginning and keep waiting for new records.",
      "With -g, join a consumer group, which divides the partitions among its members."
          + " Reading resumes from the group's committed offsets. An offset is committed only"
          + " after its record is printed and has left any pipe, so no record is skipped, but some may be"
          + " repeated after a crash."
    },
    footer = {
      "%nRecords are ordered within a partition, but not across partitions.",
      "With both -g and -p, the command commits offsets without joining the group.",
      "Those partitions must not be assigned to a member.",
      "After a failure, reading is retried for 2 minutes, or for --timeout if set.",
      "%nFormat string fields:",
      "  %%t topic  %%p partition  %%o offset  %%k key  %%v value  %%T timestamp",
      "  %%h headers  %%%% percent sign; escapes: \\n \\t \\r \\0 \\\\ \\xHH",
      "The default format is '%%v\\n', both on a terminal and in a pipe. It prints",
      "the same lines that 'funes produce' read.",
      "%nExamples:",
      "  funes consume greetings -e",
      "  funes consume orders -o end -f '%%T %%p:%%o %%k %%v\\n'",
      "  funes consume orders -o @-1h -e -f json | jq .key",
      "  funes consume orders --tail 5 -p 0,1",
      "  funes consume payments -e --decode",
      "  funes consume orders --filter 'json.total > 100 && headers.source == \"web\"'",
      "  funes consume orders -g shipping",
      "  funes consume orders returns -g shipping -f '%%t/%%p@%%o %%v\\n'",
      "  funes consume --pattern 'orders-.*' -g audit --instance-id audit-1",
      "  funes consume orders -p 0 -o 120 -n 1 -f raw > record.bin"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
public final class ConsumeCommand implements Callable<Integer> {
  /** How long reading retries after a failure, unless {@code --timeout} is given. */
  private static final Duration OUTAGE_MAX = Duration.ofMinutes(2);

  private final StandardStreams streams;

  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private FilterOptions filter;
  @Mixin private IsolationOption isolation;
  @Mixin private DecodeOption decode;

  @Parameters(paramLabel = "TOPIC", arity = "0..*", description = "Topics to read.")
  private @Nullable List<String> topics;

  @Option(
      names = "--pattern",
      paramLabel = "RE",
      description =
          "Also read every topic whose full name matches this RE2 regular expression. With"
              + " -g, this includes topics that are created later.")
  private @Nullable String pattern;

  @Option(
      names = {"-o", "--offset"},
      paramLabel = "WHERE",
      description =
          "Start position: start (or earliest, beginning), end (or latest), an offset, -N"
              + " for the last N records, or a time such as @2026-01-31T12:00Z, @1769860800s,"
              + " @1769860800000ms or @-1h (one hour ago). Default: start.")
  private @Nullable String offset;

  @Option(
      names = {"-e", "--exit-at-end"},
      description = "Exit after the records that the partitions had when the command started.")
  private boolean exitAtEnd;

  @Option(
      names = {"-n", "--count"},
      paramLabel = "N",
      description = "Exit after N records.")
  private @Nullable Long count;

  @Option(
      names = {"-p", "--partition"},
      paramLabel = "P",
      split = ",",
      description = "Read only these partitions of each topic, such as 0 or 0,1. May be repeated.")
  private List<Integer> partitionNumbers = new ArrayList<>();

  @Option(
      names = {"-g", "--group"},
      paramLabel = "GROUP",
      description =
          "Join this consumer group and commit offsets to it. -o applies only to partitions"
              + " that have no committed offset.")
  private @Nullable String group;

  @Mixin private MemberOptions member;

  @Option(
      names = {"-f", "--format"},
      paramLabel = "FORMAT",
      converter = ArgumentRules.AnyBytes.class,
      defaultValue = RecordFormat.DEFAULT,
      showDefaultValue = Visibility.NEVER,
      description =
          "Output format: json, raw (values only, no separator), or a format string (see below).")
  private String format;

  @Option(
      names = "--tail",
      paramLabel = "N",
      description = "Start N records before the end of each partition. Same as -o -N.")
  private @Nullable Long tail;

  public ConsumeCommand(StandardStreams streams) {
    this.streams = streams;
  }

  @Override
  public Integer call() throws IOException {
    PositionArgument startPosition = startPosition();
    if (partitionNumbers.isEmpty() && spec.commandLine().getParseResult().hasMatchedOption("-p")) {
      throw new ParameterException(spec.commandLine(), "--partition: name at least one partition");
    }
    RecordFormat recordFormat = RecordFormat.parse(format, decode);
    if (count != null && count < 0) {
      throw new ParameterException(spec.commandLine(), "-n must be at least 0, was " + count);
    }
    if (member.isGiven() && !isMember()) {
      throw new ParameterException(
          spec.commandLine(),
          "--instance-id, --zone and --assignor require -g and cannot be used with -p");
    }
    try (Admin admin = Admin.open(config().build(), connection.waiting())) {
      ChosenTopics chosen = ChosenTopics.of(admin, topics, pattern);
      if (!isMember()) {
        chosen.requireNonEmpty();
      }
      return read(chosen, startPosition, recordFormat, admin);
    }
  }

  private int read(
      ChosenTopics chosen, PositionArgument startPosition, RecordFormat recordFormat, Admin admin)
      throws IOException {
    try (Consumer consumer = open()) {
      // A consumer follows the added partitions of the topics that it has listed itself.
      List<TopicPartition> partitions =
          partitionNumbers.isEmpty() && group == null && !exitAtEnd
              ? chosen.partitionCounts().keySet().stream()
                  .flatMap(topic -> consumer.partitions(topic).stream())
                  .toList()
              : chosen.partitions(partitionNumbers);
      ConsumerPositioner positioner =
          new ConsumerPositioner(consumer, admin, group != null, startPosition);
      consumer.filter(filter.expression(admin, chosen.partitionCounts().keySet()));
      WrittenOffsets written =
          new WrittenOffsets(
              consumer,
              group != null,
              !filter.expression().isEmpty(),
              positioner,
              streams.out().reader());
      StopCondition until = null;
      if (group != null && isMember()) {
        until = exitAtEnd ? new GroupEnd(consumer, admin, group, partitions) : null;
        consumer.subscribe(chosen.subscription(), written);
        consumer.awaitJoined(connection.timeout(ConnectionOptions.DEFAULT_TIMEOUT));
      } else {
        positioner.assign(partitions);
        if (exitAtEnd) {
          consumer.stopAtEnd();
          until = consumer::atEnd;
        }
      }
      PrintWriter err = spec.commandLine().getErr();
      ConsumeLoop loop =
          new ConsumeLoop(
              consumer,
              written,
              until,
              count == null ? Long.MAX_VALUE : count,
              // For a group, a time is only the position at which it starts.
              group == null && startPosition instanceof PositionArgument.AtTime(long millis)
                  ? TimeWindow.of(millis, null)
                  : TimeWindow.ALL,
              records -> decode.apply(admin, records),
              recordFormat,
              new ByteSink(streams.out()),
              new ProgressLine(err));
      try (InterruptHandler interruption = InterruptHandler.listen(consumer::wakeup)) {
        loop.run(
            interruption,
            connection.waiting(),
            () -> {
              if (!exitAtEnd) {
                filter.reportOnce(consumer.filterCounts(), loop.records(), err);
              }
            });
        filter.reportOnce(consumer.filterCounts(), loop.records(), err);
        consumer.unsubscribe(); // Leave the group before the process can exit.
        if (interruption.isRequested()) {
          loop.printSummary(
              chosen.command() + " -g " + Hints.quoted(String.valueOf(group)), group != null, err);
          return InterruptHandler.EXIT_CODE;
        }
      }
    }
    return ExitCode.OK;
  }

  private boolean isMember() {
    return group != null && partitionNumbers.isEmpty();
  }

  private ClientConfig.Builder config() {
    return connection.config().isolation(isolation.value());
  }

  private Consumer open() {
    ClientConfig config = config().deliveryTimeout(connection.timeout(OUTAGE_MAX)).build();
    return group != null && isMember()
        ? Consumer.open(config, group, member.options(), connection.waiting())
        : Consumer.open(config, group, GroupOptions.DEFAULTS, connection.waiting());
  }

  private PositionArgument startPosition() {
    if (tail != null && offset != null) {
      throw new ParameterException(spec.commandLine(), "use -o or --tail, not both");
    }
    if (tail != null) {
      if (tail < 0) {
        throw new ParameterException(spec.commandLine(), "--tail must be at least 0, was " + tail);
      }
      return new PositionArgument.BeforeEnd(tail);
    }
    return offset == null ? new PositionArgument.Start() : OptionValues.place("--offset", offset);
  }
}
