package dev.funes.cli.perf;

import dev.funes.cli.common.ConnectionOptions;
import dev.funes.client.ClientConfig;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
    name = "produce",
    description = {
      "Measure producer throughput and acknowledgement latency.",
      "With --rate, latency is measured from each record's scheduled send time, even if"
          + " the record is sent late. Without it, latency is measured from the call to send."
    },
    footer = {
      "%nExamples:",
      "  funes perf produce",
      "  funes perf produce --rate 10000 --pid $(pgrep -d, -f 'Funes server')",
      "  funes perf produce --payload-file events.tsv --compression zstd",
      "  funes perf produce orders --records 1000000 --record-size 100 --clients 4"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class PerfProduceCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private LoadOptions load;
  @Mixin private PerfRecordOptions record;
  @Mixin private OutputOptions output;
  @Mixin private LatencyOptions latency;

  @Option(
      names = "--rate",
      paramLabel = "N",
      defaultValue = "0",
      description =
          "Target rate in records per second across all clients, or 0 for no limit."
              + " Default: ${DEFAULT-VALUE}.")
  private long rate;

  @Override
  public Integer call() throws IOException, InterruptedException {
    load.check();
    record.check();
    latency.check(output.format());
    load.require(rate >= 0, "--rate must be at least 0, was " + rate);
    ClientConfig config = record.configure(connection.config());
    PayloadGenerator.Source payload = record.payload();
    return new PerfRun(spec, connection, load, output, latency)
        .run(new ProduceScenario(config, payload));
  }

  private final class ProduceScenario implements PerfScenario {
    private final ClientConfig config;
    private final PayloadGenerator.Source payload;

    ProduceScenario(ClientConfig config, PayloadGenerator.Source payload) {
      this.config = config;
      this.payload = payload;
    }

    @Override
    public String name() {
      return "produce";
    }

    @Override
    public List<PerfWorker> open(LoadTopic topic) {
      return record.producers(
          config, connection.waiting(), payload, topic, new RateShare(rate, load.clients()));
    }

    @Override
    public void describe(Map<String, Object> settings) {
      settings.put("rate", rate);
      record.describe(config, settings);
    }
  }
}
