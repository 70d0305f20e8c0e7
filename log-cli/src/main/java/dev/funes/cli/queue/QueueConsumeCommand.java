package dev.funes.cli.queue;

import dev.funes.cli.common.ArgumentRules;
import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.CommandFailures;
import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.DecodeOption;
import dev.funes.cli.common.DurationConverter;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.InterruptHandler;
import dev.funes.cli.common.OutputReader;
import dev.funes.cli.common.QueueSuggestions;
import dev.funes.cli.common.StandardStreams;
import dev.funes.cli.format.ByteSink;
import dev.funes.cli.format.JsonRecordFormat;
import dev.funes.cli.format.RecordFormat;
import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.ConsumedRecord;
import dev.funes.client.FunesException;
import dev.funes.client.QueueConsumer;
import dev.funes.client.QueueOptions;
import dev.funes.client.QueueRecord;
import dev.funes.client.QueueSummary;
import dev.funes.record.LogRecord;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "consume",
    description = {
      "Take records from a queue, and print them or run a command for each.",
      "A record is acknowledged after it was printed and has left any pipe, or after the command exited with code 0. Leases are extended until then."
    },
    footer = {
      "%nThe command runs in 'sh -c' with the record's value on standard input, and with",
      "FUNES_QUEUE, FUNES_TOPIC, FUNES_PARTITION, FUNES_OFFSET, FUNES_TIMESTAMP,",
      "FUNES_DELIVERY_COUNT, FUNES_LEASE_ID, FUNES_KEY and FUNES_HEADER_<NAME> set.",
      "On Ctrl-C, running commands have 4 seconds to finish. The records of those that",
      "do not succeed are given back, and those deliveries do not count.",
      "%nExamples:",
      "  funes queue consume jobs",
      "  funes queue consume jobs -n 1 -f json",
      "  funes queue consume jobs --exec ./resize.sh --concurrency 4",
      "  funes queue consume jobs -e --exec 'cat > \"job-$FUNES_OFFSET\"'"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class QueueConsumeCommand implements Callable<Integer> {
  /** How long the consumer retries after a failure, unless {@code --timeout} is given. */
  private static final Duration OUTAGE_MAX = Duration.ofMinutes(2);

  private static final Duration CLOSE_AFTER_INTERRUPTION = Duration.ofSeconds(3);
  private static final int PRINT_PREFETCH = 256;

  private final StandardStreams streams;

  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private ExecOptions exec;
  @Mixin private DecodeOption decode;

  @Parameters(index = "0", paramLabel = "QUEUE", description = "The queue.")
  private String name;

  @Option(
      names = {"-n", "--count"},
      paramLabel = "N",
      description = "Exit after N deliveries.")
  private long count = Long.MAX_VALUE;

  @Option(
      names = {"-e", "--exit-when-empty"},
      description = "Exit when no record is ready or leased. Delayed records do not count.")
  private boolean exitWhenEmpty;

  @Option(
      names = {"-f", "--format"},
      paramLabel = "FORMAT",
      converter = ArgumentRules.AnyBytes.class,
      description =
          "Output format: json, raw, or a format string as in 'funes consume'. Default: one value per line.")
  private @Nullable String format;

  @Option(
      names = "--prefetch",
      paramLabel = "N",
      description = "Hold at most N records. Default: 256, or with --exec the concurrency.")
  private @Nullable Integer prefetch;

  @Option(
      names = "--priority",
      paramLabel = "N",
      description =
          "Receive records only while the consumers with a higher priority are busy. Default: 0.")
  private int priority;

  @Option(
      names = "--selector",
      paramLabel = "CONDITION",
      description =
          "Take only the records whose headers match this JMS selector, such as \"region = 'eu'\". The others stay in the queue.")
  private String selector = "";

  @Option(
      names = "--lease",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description = "The length of each lease and extension. Default: the queue's setting.")
  private @Nullable Duration lease;

  @Option(
      names = "--exclusive",
      description = "Fail if the queue has another consumer, and keep later ones out.")
  private boolean exclusive;

  QueueConsumeCommand(StandardStreams streams) {
    this.streams = streams;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (count < 1) {
      throw new ParameterException(spec.commandLine(), "-n must be at least 1, was " + count);
    }
    exec.validate(spec);
    if (exitWhenEmpty && !selector.isBlank()) {
      throw new ParameterException(
          spec.commandLine(),
          "-e cannot be combined with --selector, because the records that do not match stay in the queue; use -n");
    }
    if (exec.isGiven() && format != null) {
      throw new ParameterException(spec.commandLine(), "--format cannot be combined with --exec");
    }
    RecordFormat recordFormat =
        RecordFormat.parse(format == null ? RecordFormat.DEFAULT : format, decode);
    QueueOptions options = options();
    ClientConfig config =
        connection.config().deliveryTimeout(connection.timeout(OUTAGE_MAX)).build();
    try (QueueConsumer consumer = QueueConsumer.open(config, name, options, connection.waiting());
        Admin admin = decode.isGiven() ? connection.admin() : null) {
      return consume(consumer, recordFormat, records -> decoded(admin, records));
    } catch (FunesException e) {
      try (Admin admin = connection.admin()) {
        throw QueueSuggestions.explain(admin, name, e);
      }
    }
  }

  private List<ConsumedRecord> decoded(@Nullable Admin admin, List<QueueRecord> records) {
    List<ConsumedRecord> stored =
        records.stream()
            .map(each -> new ConsumedRecord(each.topic(), each.partition(), each.record()))
            .toList();
    try {
      return admin == null ? stored : decode.apply(admin, stored);
    } catch (FunesException | CommandFailure e) {
      release(records);
      throw e;
    }
  }

  private static void release(List<QueueRecord> records) {
    for (QueueRecord record : records) {
      var _ = record.release();
    }
  }

  private QueueOptions options() {
    int records =
        prefetch != null
            ? prefetch
            : (int) Math.min(count, exec.isGiven() ? exec.concurrency() : PRINT_PREFETCH);
    QueueOptions options =
        QueueOptions.DEFAULTS
            .withPrefetch(records)
            .withAutoExtend(true)
            .withExclusive(exclusive)
            .withPriority(priority)
            .withSelector(selector);
    return lease == null ? options : options.withLease(lease);
  }

  private int consume(
      QueueConsumer consumer,
      RecordFormat recordFormat,
      Function<List<QueueRecord>, List<ConsumedRecord>> decoder)
      throws IOException, InterruptedException {
    try (InterruptHandler interruption = InterruptHandler.listen(consumer::wakeup)) {
      try {
        QueueIntake intake =
            new QueueIntake(
                consumer,
                count,
                interruption::isRequested,
                () -> exitWhenEmpty && isEmpty(consumer));
        if (exec.isGiven()) {
          new ExecWorkers(name, exec, streams.out(), spec.commandLine().getErr(), intake, decoder)
              .run();
        } else {
          print(intake, recordFormat, decoder);
        }
        if (interruption.isRequested()) {
          return InterruptHandler.EXIT_CODE;
        }
      } finally {
        // After Ctrl-C, the process ends as soon as the interruption is closed.
        consumer.close(
            interruption.isRequested()
                ? CLOSE_AFTER_INTERRUPTION
                : connection.timeout(ConnectionOptions.DEFAULT_TIMEOUT));
      }
    }
    if (!consumer.flush()) {
      throw new CommandFailure(
          ExitCode.FAILED, "some records were not settled in time, and may be delivered again");
    }
    return ExitCode.OK;
  }

  private static boolean isEmpty(QueueConsumer consumer) {
    try {
      QueueSummary queue = consumer.describe().summary();
      return !queue.incomplete() && queue.figures().ready() == 0 && queue.figures().leased() == 0;
    } catch (FunesException e) {
      if (CommandFailures.explain(e).exitCode() != ExitCode.UNREACHABLE) {
        throw e;
      }
      return false; // The consumer reports an outage that lasts.
    }
  }

  private void print(
      QueueIntake intake,
      RecordFormat recordFormat,
      Function<List<QueueRecord>, List<ConsumedRecord>> decoder)
      throws IOException {
    ByteSink out = new ByteSink(streams.out());
    OutputReader reader = streams.out().reader();
    while (intake.isOpen()) {
      List<QueueRecord> records = intake.next(PRINT_PREFETCH);
      long[] ends = new long[records.size()];
      List<ConsumedRecord> decoded = decoder.apply(records);
      try {
        for (int i = 0; i < records.size(); i++) {
          QueueRecord record = records.get(i);
          LogRecord content = decoded.get(i).record();
          if (recordFormat instanceof JsonRecordFormat json) {
            json.write(
                record.topic(),
                record.partition(),
                content,
                out,
                more -> QueueJson.writeDelivery(name, record, more));
          } else {
            recordFormat.write(record.topic(), record.partition(), content, out);
          }
          ends[i] = out.position();
        }
        out.flush();
      } catch (IOException e) {
        release(records);
        throw e;
      }
      int taken = ackTaken(records, ends, reader, intake);
      if (taken < records.size()) {
        release(records.subList(taken, records.size()));
        return;
      }
    }
  }

  /** Acknowledges each record once the reader has its end, and returns how many those are. */
  private int ackTaken(
      List<QueueRecord> records, long[] ends, OutputReader reader, QueueIntake intake) {
    long started = System.nanoTime();
    BooleanSupplier keepsWaiting =
        () -> {
          connection
              .waiting()
              .waiting(OutputReader.AWAITED, Duration.ofNanos(System.nanoTime() - started));
          return !intake.isInterrupted();
        };
    int taken = 0;
    while (taken < ends.length && reader.await(ends[taken], keepsWaiting)) {
      var _ = records.get(taken++).ack();
    }
    return taken;
  }
}
