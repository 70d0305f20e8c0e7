package dev.funes.cli.replay;

import dev.funes.cli.common.ArgumentRules;
import dev.funes.cli.common.CheckedOutput;
import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.DataLossOption;
import dev.funes.cli.common.DecodeOption;
import dev.funes.cli.common.DenialOption;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FilterOptions;
import dev.funes.cli.common.InterruptHandler;
import dev.funes.cli.common.IsolationOption;
import dev.funes.cli.common.OptionValues;
import dev.funes.cli.common.StandardStreams;
import dev.funes.cli.common.TopicFinder;
import dev.funes.cli.format.ByteSink;
import dev.funes.cli.format.PositionArgument;
import dev.funes.cli.format.RecordFormat;
import dev.funes.cli.format.TimeFormat;
import dev.funes.cli.offsets.ApplyOptions;
import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.FunesException;
import dev.funes.client.Replay;
import dev.funes.client.ReplayCopy;
import dev.funes.client.ReplayRange;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Clock;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code funes replay}. */
@Command(
    name = "replay",
    description = {
      "Replay a range of records, merging all partitions by timestamp.",
      "Print the records, copy them to a topic, pass them to a command, or have a"
          + " consumer group read them again.",
      "Replaying the same offset range always yields the same records in the same order."
    },
    footer = {
      "%nSee 'funes consume --help' for formats and docs/guide/filters.md for expressions.",
      "%nExamples:",
      "  funes replay orders payments --from @2026-11-01 --to @2026-11-02 -f json",
      "  funes replay orders --from @-1h --speed 10x",
      "  funes replay orders --filter 'json.total > 100' --until 'json.id == 4711'",
      "  funes replay orders --key alice --step",
      "  funes replay orders --from @2026-11-01 --into orders-again",
      "  funes replay orders --from @-1d --exec 'curl -sf -d @- localhost:8080/orders'",
      "  funes replay orders --from @-1h --group shipping --yes"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
public final class ReplayCommand implements Callable<Integer> {
  private final StandardStreams streams;

  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;

  @Parameters(paramLabel = "TOPIC", arity = "1..*", description = "Topics to replay.")
  private List<String> topics;

  @Option(
      names = "--from",
      paramLabel = "WHERE",
      defaultValue = "start",
      showDefaultValue = Visibility.NEVER,
      description =
          "Start of the range: start (or earliest), end (or latest), an offset, -N for the"
              + " last N records, @timestamp, @-1h (one hour ago), bookmark:NAME, or a list of"
              + " TOPIC/PARTITION=OFFSET separated by commas. A time selects records by their timestamps. Default: start.")
  private String from;

  @Option(
      names = "--to",
      paramLabel = "WHERE",
      defaultValue = "end",
      showDefaultValue = Visibility.NEVER,
      description =
          "End of the range (exclusive), in the same syntax as --from. Default: the end"
              + " offsets when the command starts.")
  private String to;

  @Option(
      names = "--speed",
      paramLabel = "SPEED",
      defaultValue = "max",
      showDefaultValue = Visibility.NEVER,
      description =
          "Replay speed: max, or a multiple of the original rate, such as 1x, 10x or 0.5x."
              + " Default: max.")
  private String speed;

  @Option(
      names = "--step",
      description = "Wait for Enter on standard input before each record. Enter q to quit.")
  private boolean step;

  @Option(
      names = "--until",
      paramLabel = "EXPR",
      description = "Stop after the first record for which this expression is true.")
  private @Nullable String until;

  @Mixin private FilterOptions filter;
  @Mixin private IsolationOption isolation;
  @Mixin private DenialOption denials;
  @Mixin private DecodeOption decode;

  @ArgGroup(multiplicity = "0..1")
  private @Nullable Target target;

  @Option(
      names = "--id",
      paramLabel = "ID",
      description =
          "With --into: the ID of the copy. A later run with the same ID resumes it."
              + " Default: derived from the topics, range and expressions.")
  private @Nullable String id;

  @Option(
      names = {"-f", "--format"},
      paramLabel = "FORMAT",
      converter = ArgumentRules.AnyBytes.class,
      defaultValue = RecordFormat.DEFAULT,
      showDefaultValue = Visibility.NEVER,
      description =
          "Output format: json, raw (values only) or a format string, as in 'funes consume'.")
  private String format;

  @Mixin private ApplyOptions apply;
  @Mixin private DataLossOption dataLoss;

  public ReplayCommand(StandardStreams streams) {
    this.streams = streams;
  }

  @SuppressWarnings("UnusedVariable") // picocli sets the fields
  private static final class Target {
    @Option(
        names = "--into",
        paramLabel = "TOPIC",
        description =
            "Copy the records to this topic, adding headers that identify their source. Run"
                + " the same command again to resume an interrupted copy without gaps or"
                + " duplicates.")
    private @Nullable String into;

    @Option(
        names = "--group",
        paramLabel = "GROUP",
        description =
            "Reset this consumer group's committed offsets to --from, and wait until its"
                + " members have committed up to --to.")
    private @Nullable String group;

    @Option(
        names = "--exec",
        paramLabel = "CMD",
        converter = ArgumentRules.AnyBytes.class,
        description =
            "Run this shell command for each record, with the value on standard input and"
                + " FUNES_TOPIC, FUNES_PARTITION, FUNES_OFFSET, FUNES_KEY and FUNES_TIMESTAMP in"
                + " its environment. The replay stops if the command fails.")
    private @Nullable String exec;
  }

  @Override
  public Integer call() throws IOException {
    Target where = target == null ? new Target() : target;
    Clock clock = Clock.systemUTC();
    RangeBound begin = new RangeBound("--from", from, clock).inGroup(where.group);
    RangeBound end = new RangeBound("--to", to, clock).inGroup(where.group);
    begin.check();
    end.check();
    validateOptions(where, begin, end);
    ReplaySpeed pace = OptionValues.parse("--speed", speed, ReplaySpeed::parse);
    RecordFormat recordFormat = RecordFormat.parse(format, decode);
    if (until != null) {
      StopExpression.check(until);
    }
    ClientConfig config = connection.config().isolation(isolation.value()).build();
    try (Admin admin = Admin.open(config, connection.waiting())) {
      ReplayRange range = range(admin, begin, end);
      StopExpression stop = until == null ? null : new StopExpression(until, admin);
      if (where.group != null) {
        return new GroupReplay(spec, admin, where.group, range, connection.waiting())
                .run(apply.isDryRun())
            ? ExitCode.OK
            : InterruptHandler.EXIT_CODE;
      }
      if (where.into != null) {
        return copy(config, admin, where.into, range, pace, stop);
      }
      RecordSink sink =
          where.exec == null
              ? new PrintSink(recordFormat, new ByteSink(streams.out()))
              : new ExecSink(where.exec, streams.out());
      if (decode.isGiven()) {
        sink = new DecodingSink(sink, records -> decode.apply(admin, records));
      }
      return run(config, range, sink, pace, stop);
    }
  }

  private void validateOptions(Target where, RangeBound begin, RangeBound end) {
    if (where.group == null && apply.isGiven()) {
      throw new CommandFailure(ExitCode.USAGE, "--dry-run and --yes require --group");
    }
    if (decode.isGiven() && (where.into != null || where.group != null)) {
      throw new CommandFailure(ExitCode.USAGE, "--decode cannot be used with --into or --group");
    }
    if (denials.isGiven() && where.into == null) {
      throw new CommandFailure(
          ExitCode.USAGE, "--ignore-denials and --allow-new-readers require --into");
    }
    if (id != null && where.into == null) {
      throw new CommandFailure(ExitCode.USAGE, "--id requires --into");
    }
    if (where.into != null) {
      if (topics.contains(where.into)) {
        throw new CommandFailure(
            ExitCode.USAGE, "--into: '" + where.into + "' is one of the replayed topics");
      }
      requireAbsolute(begin);
      requireAbsolute(end);
    }
    if (where.group != null && (step || until != null || !filter.expression().isEmpty())) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "--group cannot be used with --step, --until, --filter or --key, because the"
              + " members read the entire range");
    }
    if (where.group != null && !speed.equals("max")) {
      PrintWriter err = spec.commandLine().getErr();
      err.println(
          "warning: --speed has no effect with --group; the members read at their own pace");
      err.flush();
    }
  }

  /** Rejects a relative position, because a resumed copy must select the same records. */
  private static void requireAbsolute(RangeBound text) {
    if (text.isRelative()) {
      String fixed =
          text.place() instanceof PositionArgument.AtTime(long millis)
              ? ", such as " + text.option() + " @" + TimeFormat.printTimestamp(millis)
              : "";
      throw new CommandFailure(
          ExitCode.USAGE,
          "%s %s is a relative position; --into requires an absolute position%s"
              .formatted(text.option(), text.text(), fixed));
    }
  }

  private ReplayRange range(Admin admin, RangeBound begin, RangeBound end) {
    List<String> distinct = topics.stream().distinct().toList();
    return begin.until(end, admin, distinct).withFilter(filter.expression(admin, distinct));
  }

  private int run(
      ClientConfig config,
      ReplayRange range,
      RecordSink sink,
      ReplaySpeed pace,
      @Nullable StopExpression stop)
      throws IOException {
    PrintWriter err = spec.commandLine().getErr();
    try (Replay replay = Replay.open(config, range, connection.waiting());
        InterruptHandler interruption = InterruptHandler.listen(replay::stop)) {
      ReplayRun run = new ReplayRun(replay, sink, pace, stop, step ? streams.in() : null, err);
      try {
        run.run(interruption, connection.waiting());
      } catch (CommandFailure | FunesException e) {
        if (!interruption.isRequested()) { // Ctrl-C ends the command of --exec, too
          sink.flush();
          if (e instanceof CommandFailure || run.records() > 0) { // Else the arguments are wrong.
            err.println("to resume: " + new ResumeCommandLine(spec).from(run.position()));
          }
          throw e;
        }
      } catch (IOException e) {
        if (CheckedOutput.isClosedPipe(e)) {
          return ExitCode.OK; // The reader closed the pipe.
        }
        throw e;
      }
      filter.reportOnce(replay.filterCounts(), run.records(), err);
      if (interruption.isRequested()) {
        err.println("interrupted: " + run.summary() + " replayed");
        err.println("to resume: " + new ResumeCommandLine(spec).from(run.position()));
        err.flush();
        return InterruptHandler.EXIT_CODE;
      }
    }
    return ExitCode.OK;
  }

  private int copy(
      ClientConfig config,
      Admin admin,
      String into,
      ReplayRange range,
      ReplaySpeed pace,
      @Nullable StopExpression stop)
      throws IOException {
    var storage = new CopyStorage(admin, TopicFinder.find(admin, into));
    topics.stream().distinct().forEach(each -> denials.requireKept(admin, each, into));
    String name =
        id == null
            ? CopyId.of(into, topics, from, to, filter.expression(), until, config.isolation())
            : id;
    PrintWriter err = spec.commandLine().getErr();
    ClientConfig writing =
        config.toBuilder().compression(storage.codec(range, config.compression())).build();
    try (ReplayCopy copy = ReplayCopy.open(writing, into, name, connection.waiting())) {
      ReplayRange remaining = copy.remaining(range); // Also checks that the copy can resume.
      // --until must be evaluated from the first record of the range.
      ReplayRange rest = stop == null ? remaining : range;
      storage.check(rest, dataLoss.isAllowed(), err);
      try (Replay replay = Replay.open(config, rest, connection.waiting());
          InterruptHandler interruption = InterruptHandler.listen(replay::stop)) {
        new ReplayRun(replay, new CopySink(copy), pace, stop, step ? streams.in() : null, err)
            .run(interruption, connection.waiting());
        filter.reportOnce(replay.filterCounts(), copy.copied() + copy.skipped(), err);
        err.println(
            "%s%d records copied into %s%s; id %s"
                .formatted(
                    interruption.isRequested() ? "interrupted: " : "",
                    copy.copied(),
                    into,
                    // With a filter or times, the number of matches in the skipped part is unknown.
                    !range.isSelective() || rest.from().equals(range.from())
                        ? ", %d already present"
                            .formatted(
                                copy.skipped() + admin.countRecords(range.from(), rest.from()))
                        : "",
                    name));
        if (interruption.isRequested()) {
          err.println("to resume, run the same command again");
          return InterruptHandler.EXIT_CODE;
        }
      } finally {
        err.flush();
      }
    }
    return ExitCode.OK;
  }
}
