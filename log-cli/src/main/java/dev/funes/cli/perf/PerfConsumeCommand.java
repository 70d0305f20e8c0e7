package dev.funes.cli.perf;

import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.OptionValues;
import dev.funes.cli.format.PositionArgument;
import dev.funes.client.ClientConfig;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
    name = "consume",
    description = {
      "Measure consumer throughput.",
      "Reads a topic to its end as fast as possible. The time is measured from the"
          + " first fetch request to the last record received.",
      "If the topic does not exist, it is created and filled first with --records"
          + " records (default: 1000000). Multiple clients divide the partitions among"
          + " themselves."
    },
    footer = {
      "%nExamples:",
      "  funes perf consume",
      "  funes perf consume orders --from @-1h --clients 2",
      "  funes perf consume --records 2000000 --partitions 1 -f json"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class PerfConsumeCommand implements Callable<Integer> {
  private static final long RECORDS_TO_FILL_DEFAULT = 1_000_000;

  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private LoadOptions load;
  @Mixin private PerfRecordOptions record;
  @Mixin private OutputOptions output;

  @Option(
      names = "--from",
      paramLabel = "WHERE",
      defaultValue = "start",
      description =
          "Start position, as in 'funes consume -o': start, an offset, -N, @timestamp or"
              + " @-1h. Default: ${DEFAULT-VALUE}.")
  private String from;

  @Override
  public Integer call() throws IOException, InterruptedException {
    load.check();
    record.check();
    PositionArgument start = OptionValues.place("--from", from);
    ClientConfig config = record.configure(connection.config());
    PayloadGenerator.Source payload = record.payload();
    return new PerfRun(spec, connection, load, output, LatencyOptions.none())
        .run(new ConsumeScenario(config, payload, start));
  }

  private final class ConsumeScenario implements PerfScenario {
    private final ClientConfig config;
    private final PayloadGenerator.Source payload;
    private final PositionArgument start;

    ConsumeScenario(ClientConfig config, PayloadGenerator.Source payload, PositionArgument start) {
      this.config = config;
      this.payload = payload;
      this.start = start;
    }

    @Override
    public String name() {
      return "consume";
    }

    @Override
    public long durationNanosDefault() {
      return PerfPhase.ENDLESS_NANOS;
    }

    @Override
    public long recordsToFill() {
      Long given = load.records();
      return given == null ? RECORDS_TO_FILL_DEFAULT : given;
    }

    @Override
    public List<PerfWorker> openToFill(LoadTopic topic) {
      return record.producers(config, connection.waiting(), payload, topic, new RateShare(0, 1));
    }

    @Override
    public List<PerfWorker> open(LoadTopic topic) {
      int consumers = Math.min(load.clients(), topic.partitionCount());
      return IntStream.range(0, consumers)
          .<PerfWorker>mapToObj(i ->
              new ConsumeWorker(
                  config, connection.waiting(), topic.partitionsOf(i, consumers), start))
          .toList();
    }

    @Override
    public void describe(Map<String, Object> settings) {
      settings.put("from", from);
      record.describe(config, settings);
    }
  }
}
