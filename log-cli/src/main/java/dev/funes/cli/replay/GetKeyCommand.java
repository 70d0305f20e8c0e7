package dev.funes.cli.replay;

import dev.funes.cli.common.ArgumentRules;
import dev.funes.cli.common.CheckedOutput;
import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.DecodeOption;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.KeyFormatOption;
import dev.funes.cli.common.OptionValues;
import dev.funes.cli.common.StandardStreams;
import dev.funes.cli.common.Terminal;
import dev.funes.cli.common.TopicFinder;
import dev.funes.cli.format.ByteSink;
import dev.funes.cli.format.PositionArgument;
import dev.funes.cli.format.RecordFormat;
import dev.funes.client.Admin;
import dev.funes.client.ConsumedRecord;
import dev.funes.client.ErrorCode;
import dev.funes.client.FunesException;
import dev.funes.client.KeyQuery;
import dev.funes.client.LogPosition;
import dev.funes.client.PartitionDescription;
import java.io.IOException;
import java.time.Clock;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code funes get}. */
@Command(
    name = "get",
    description = {
      "Print the latest committed value of a key.",
      "The exit code is 3 if the key has no record or was deleted. The first lookup in a topic may scan all of it. See docs/guide/query.md."
    },
    footer = {
      "%nExamples:",
      "  funes get prices apple",
      "  funes get prices apple --at @-1h",
      "  funes get orders order-2992 --decode -f json"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
public final class GetKeyCommand implements Callable<Integer> {
  private final StandardStreams streams;

  @Mixin private ConnectionOptions connection;
  @Mixin private DecodeOption decode;
  @Mixin private KeyFormatOption keyFormat;

  @Parameters(index = "0", paramLabel = "TOPIC", description = "Topic to search.")
  private String topic;

  @Parameters(
      index = "1",
      paramLabel = "KEY",
      converter = ArgumentRules.AnyBytes.class,
      description = "The key. Give one that has a schema as --decode prints it.")
  private String key;

  @Option(
      names = "--at",
      paramLabel = "WHERE",
      description =
          "Print the value just before this position: @timestamp, @-1h (one hour ago), an offset, or -N for N records before the end."
              + " The exit code is 1 if compaction or retention may have removed it.")
  private String at = "end";

  @Option(
      names = {"-p", "--partition"},
      paramLabel = "P",
      description = "Search only this partition.")
  private @Nullable Integer partition;

  @Option(
      names = {"-f", "--format"},
      paramLabel = "FORMAT",
      converter = ArgumentRules.AnyBytes.class,
      defaultValue = RecordFormat.DEFAULT,
      showDefaultValue = Visibility.NEVER,
      description =
          "Output format: json, raw (the value only) or a format string, as in 'funes consume'.")
  private String format;

  public GetKeyCommand(StandardStreams streams) {
    this.streams = streams;
  }

  @Override
  public Integer call() throws IOException {
    PositionArgument position =
        OptionValues.parse("--at", at, text -> PositionArgument.parse(text, Clock.systemUTC()));
    var sink = new PrintSink(RecordFormat.parse(format, decode), new ByteSink(streams.out()));
    try (Admin admin = connection.admin()) {
      sink.accept(decode.apply(admin, List.of(find(admin, position))).getFirst());
      sink.flush();
    } catch (IOException e) {
      if (!CheckedOutput.isClosedPipe(e)) {
        throw e;
      }
    }
    return ExitCode.OK;
  }

  private ConsumedRecord find(Admin admin, PositionArgument position) {
    try {
      String absent =
          "key '%s' has no value in topic '%s'%s"
              .formatted(key, topic, position instanceof PositionArgument.End ? "" : " at " + at);
      return admin
          .get(query(admin, position))
          .orElseThrow(() ->
              new CommandFailure(
                  ExitCode.NOT_FOUND, Terminal.printable(absent), keyFormat.hint(key), null));
    } catch (FunesException e) {
      // Scripts must be able to tell an unknown value from an absent one.
      throw e.code() == ErrorCode.OFFSET_OUT_OF_RANGE
          ? new CommandFailure(ExitCode.FAILED, String.valueOf(e.getMessage()))
          : TopicFinder.explain(admin, topic, e);
    }
  }

  private KeyQuery query(Admin admin, PositionArgument position) {
    KeyQuery all = KeyQuery.of(topic, keyFormat.bytes(key));
    KeyQuery query = partition == null ? all : all.withPartition(partition);
    return switch (position) {
      case PositionArgument.End _ -> query;
      case PositionArgument.Start _ -> query.at(new LogPosition.Start());
      case PositionArgument.AtTime(long millis) -> query.at(new LogPosition.Timestamp(millis));
      case PositionArgument.BeforeEnd(long count) -> query.beforeLast(count);
      case PositionArgument.At given -> {
        if (admin.describeTopic(topic).partitions().stream()
            .map(PartitionDescription::endOffset)
            .allMatch(end -> end != null && given.offset() > end)) {
          given.requireNotATime(Clock.systemUTC());
        }
        yield query.at(new LogPosition.At(given.offset()));
      }
    };
  }
}
