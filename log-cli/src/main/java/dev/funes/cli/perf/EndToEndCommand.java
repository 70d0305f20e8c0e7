package dev.funes.cli.perf;

import dev.funes.cli.common.ConnectionOptions;
import dev.funes.client.ClientConfig;
import dev.funes.client.Consumer;
import dev.funes.client.GroupOptions;
import dev.funes.client.Producer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
    name = "e2e",
    description = {
      "Measure end-to-end latency.",
      "Produces and consumes at the same time. Latency is the time from a record's"
          + " scheduled send time until a consumer receives it.",
      "Producers and consumers run in the same process, so both timestamps come from"
          + " the same clock."
    },
    footer = {
      "%nExamples:",
      "  funes perf e2e",
      "  funes perf e2e --rate 10000 --duration 1m -f json",
      "  funes perf e2e --one-at-a-time --linger 0ms"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class EndToEndCommand implements Callable<Integer> {
  private static final long RATE_DEFAULT = 1_000;

  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private LoadOptions load;
  @Mixin private PerfRecordOptions record;
  @Mixin private OutputOptions output;
  @Mixin private LatencyOptions latency;

  @Option(
      names = "--rate",
      paramLabel = "N",
      description =
          "Target rate in records per second across all clients, or 0 for no limit."
              + " Default: 1000.")
  private @Nullable Long rate;

  @Option(
      names = "--one-at-a-time",
      description =
          "Send each record only after the previous one was received. Requires a single"
              + " client and cannot be used with --rate.")
  private boolean oneAtATime;

  @Override
  public Integer call() throws IOException, InterruptedException {
    load.check();
    record.check();
    latency.check(output.format());
    load.require(rate == null || rate >= 0, "--rate must be at least 0, was " + rate);
    load.require(rate == null || !oneAtATime, "use --rate or --one-at-a-time, not both");
    load.require(load.clients() == 1 || !oneAtATime, "--one-at-a-time requires a single client");
    ClientConfig config = record.configure(connection.config());
    PayloadGenerator.Source payload = record.payload();
    return new PerfRun(spec, connection, load, output, latency)
        .run(new EndToEndScenario(config, payload));
  }

  private long ratePerSecond() {
    return oneAtATime ? 0 : rate == null ? RATE_DEFAULT : rate;
  }

  private final class EndToEndScenario implements PerfScenario {
    private final ClientConfig config;
    private final PayloadGenerator.Source payload;
    private final Map<PerfPhase, EndToEndProgress> progressByPhase = new ConcurrentHashMap<>();

    EndToEndScenario(ClientConfig config, PayloadGenerator.Source payload) {
      this.config = config;
      this.payload = payload;
    }

    @Override
    public String name() {
      return "e2e";
    }

    @Override
    public List<PerfWorker> open(LoadTopic topic) {
      int clients = load.clients();
      Function<PerfPhase, EndToEndProgress> ofPhase =
          phase ->
              progressByPhase.computeIfAbsent(
                  phase, started -> new EndToEndProgress(clients, started.startNanos()));
      List<PerfWorker> workers = new ArrayList<>(receivers(topic, ofPhase));
      byte[][] keys = record.keys();
      RateShare pacing = new RateShare(ratePerSecond(), clients);
      for (int i = 0; i < clients; i++) {
        workers.add(
            new SendWorker(
                Producer.open(config, connection.waiting()),
                topic.name(),
                payload.of(i, clients),
                KeyGenerator.of(keys, record.seed(), i),
                pacing.ofClient(i),
                ofPhase,
                oneAtATime));
      }
      return workers;
    }

    private List<PerfWorker> receivers(
        LoadTopic topic, Function<PerfPhase, EndToEndProgress> ofPhase) {
      int receivers = Math.min(load.clients(), topic.partitionCount());
      List<PerfWorker> workers = new ArrayList<>();
      for (int i = 0; i < receivers; i++) {
        workers.add(
            new ReceiveWorker(
                Consumer.open(config, null, GroupOptions.DEFAULTS, connection.waiting()),
                topic.partitionsOf(i, receivers),
                ofPhase,
                /* reportsMissing= */ i == 0));
      }
      return workers;
    }

    @Override
    public void describe(Map<String, Object> settings) {
      settings.put("rate", ratePerSecond());
      settings.put("one_at_a_time", oneAtATime);
      record.describe(config, settings);
    }
  }
}
