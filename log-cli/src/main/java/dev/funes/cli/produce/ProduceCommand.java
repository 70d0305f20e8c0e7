package dev.funes.cli.produce;

import dev.funes.cli.common.ArgumentRules;
import dev.funes.cli.common.CheckedOutput;
import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.HeaderOptions;
import dev.funes.cli.common.InterruptHandler;
import dev.funes.cli.common.StandardStreams;
import dev.funes.cli.common.SubjectTypes;
import dev.funes.cli.common.Terminal;
import dev.funes.cli.common.TopicFinder;
import dev.funes.cli.format.RecordSource;
import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.Producer;
import dev.funes.client.TopicInfo;
import dev.funes.client.TransactionalProducer;
import dev.funes.record.Compression;
import dev.funes.record.Header;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code funes produce}. */
@Command(
    name = "produce",
    description = {
      "Write records to a topic.",
      "Writes one record per VALUE, or per line, CSV row or JSON object of the input. JSON is encoded with the topic's schema, if it has one.",
      "It succeeds when a majority of replicas have fsynced every record. A failure names the first line that was not written."
    },
    footer = {
      "%nA failed write is retried for 2 minutes, or for --timeout if set.",
      "%nExamples:",
      "  funes produce greetings hello 'hello again'",
      "  printf 'anna:1\\nbert:2\\n' | funes produce visits -K :",
      "  funes produce orders --file orders.csv --key-field id",
      "  curl -s $URL | funes produce orders -f objects        # a JSON array",
      "  funes produce images -k logo --whole --file logo.png  # one binary record",
      "  funes produce users -k anna -Z ''                     # a tombstone",
      "  funes produce orders -H source=shop -H version=2 '{\"total\": 12}'",
      "  funes produce jobs --delay 10m --ttl 1h remind-anna   # for a queue",
      "  funes consume orders -e -f json | funes produce copy -f json",
      "  funes produce orders --transaction --file orders.txt  # all lines or none"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
public final class ProduceCommand implements Callable<Integer> {

  /** The values of {@code --report}. */
  enum ReportFormat {
    JSON;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** A failover or a full disk should not end a long input. */
  private static final Duration DELIVERY_TIMEOUT = Duration.ofMinutes(2);

  private final StandardStreams streams;

  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;

  @Parameters(index = "0", paramLabel = "TOPIC", description = "Topic to write to.")
  private String topic;

  @Parameters(
      index = "1..*",
      arity = "0..*",
      paramLabel = "VALUE",
      converter = ArgumentRules.AnyBytes.class,
      description = "Record values. If omitted, records are read from standard input or --file.")
  private List<String> values = new ArrayList<>();

  @Mixin private InputOptions input;
  @Mixin private HeaderOptions headers;
  @Mixin private TimingOptions timing;
  @Mixin private EncodingOptions encoding;

  @Option(
      names = {"-p", "--partition"},
      paramLabel = "P",
      description = "Write to this partition, whatever the key.")
  private @Nullable Integer partition;

  @Option(
      names = "--compression",
      paramLabel = "CODEC",
      defaultValue = "lz4",
      description = "none, gzip, snappy, lz4 (the default) or zstd.")
  private String compression;

  @Option(
      names = "--atomic",
      description = "Write all records or none, as one batch. They need the same key, or -p.")
  private boolean atomic;

  @Option(
      names = "--expect-offset",
      paramLabel = "N",
      description = "Like --atomic, if partition -p ends at offset N. Otherwise exit with code 4.")
  private @Nullable Long expectedOffset;

  @Option(
      names = "--idempotency-key",
      paramLabel = "ID",
      description = "Give line N the id ID#N, so that a topic with --deduplicate stores it once.")
  private @Nullable String idempotencyKey;

  @Mixin private TransactionOptions transaction;

  @Option(
      names = "--report",
      paramLabel = "FORMAT",
      description = "With json, print the offset of each record.")
  private @Nullable ReportFormat reportFormat;

  public ProduceCommand(StandardStreams streams) {
    this.streams = streams;
  }

  @Override
  public Integer call() throws IOException {
    validateOptions();
    List<Header> recordHeaders = headers.parse(spec.commandLine());
    Compression codec = Compression.ofName(compression);
    try (RecordSource read = input.open(values, streams.in());
        Admin admin = connection.admin()) {
      TopicInfo info = TopicFinder.find(admin, topic);
      if (partition != null) {
        TopicFinder.requirePartition(topic, info.partitionCount(), partition);
      }

      if (input.isTypedLines(values)) {
        printMessage("enter one record per line; press Ctrl-D to finish");
      }
      RecordTemplate template =
          new RecordTemplate(info, partition, recordHeaders, timing, idempotencyKey);
      ClientConfig config =
          connection
              .config()
              .compression(codec)
              .deliveryTimeout(connection.timeout(DELIVERY_TIMEOUT))
              // Only a quota can keep the buffer full for longer than the delivery timeout.
              .maxBlock(Duration.ofMillis(Long.MAX_VALUE))
              .build();
      ProduceReport report =
          new ProduceReport(
              topic, input.fileOfLines(), input.unit(values), spec.commandLine().getErr());
      input.readCellsAs(() -> SubjectTypes.read(admin.schemas(), info.valueSubject()).versions());
      try (RecordSource source = encoding.apply(read, input, values, info, admin)) {
        return write(config, source, template, report);
      }
    }
  }

  private int write(
      ClientConfig config, RecordSource source, RecordTemplate template, ProduceReport report)
      throws IOException {
    if (transaction.isRequested()) {
      return deliverInTransaction(config, source, template, report);
    }
    Producer producer = Producer.open(config, connection.waiting());
    OffsetReport offsets =
        reportFormat == null ? OffsetReport.none() : OffsetReport.json(streams.out());
    return atomic || expectedOffset != null
        ? deliverAtomically(producer, source, template, report, offsets)
        : deliver(producer, source, template, report, offsets);
  }

  private void validateOptions() {
    transaction.validate();
    timing.validate();
    if (idempotencyKey != null && idempotencyKey.isEmpty()) {
      throw new ParameterException(spec.commandLine(), "--idempotency-key must not be empty");
    }
    if (transaction.isRequested() && (atomic || expectedOffset != null)) {
      throw new ParameterException(
          spec.commandLine(), "a transaction cannot be combined with --atomic or --expect-offset");
    }
    if (expectedOffset != null && partition == null) {
      throw new ParameterException(
          spec.commandLine(), "--expect-offset requires -p, because offsets are per partition");
    }
    if (expectedOffset != null && expectedOffset < 0) {
      throw new ParameterException(
          spec.commandLine(), "--expect-offset must be at least 0, was " + expectedOffset);
    }
  }

  private int deliver(
      Producer producer,
      RecordSource source,
      RecordTemplate template,
      ProduceReport report,
      OffsetReport offsets)
      throws IOException {
    SourceSender delivery = new SourceSender(producer, template, report, offsets);
    try (InterruptHandler interruption = InterruptHandler.listenUntil(delivery::interrupt)) {
      delivery.sendAll(source);
      delivery.finish();
      if (interruption.isRequested()) {
        return InterruptHandler.EXIT_CODE;
      }
    }
    CommandFailure failure = delivery.failure(input.unit(values));
    if (failure != null) {
      throw failure;
    }
    requireReport(delivery.written());
    return ExitCode.OK;
  }

  private int deliverAtomically(
      Producer producer,
      RecordSource source,
      RecordTemplate template,
      ProduceReport report,
      OffsetReport offsets)
      throws IOException {
    AtomicDelivery delivery =
        new AtomicDelivery(producer, template, expectedOffset, input.unit(values), offsets);
    try (producer;
        InterruptHandler _ =
            InterruptHandler.listenUntil(() -> {
              boolean nothing = delivery.interrupt();
              if (nothing) {
                report.nothing();
              }
              return nothing;
            })) {
      AcknowledgementCounter done = delivery.deliver(source);
      offsets.close();
      report.done(done, done.records());
      requireReport(done.written());
    }
    return ExitCode.OK;
  }

  private int deliverInTransaction(
      ClientConfig config, RecordSource source, RecordTemplate template, ProduceReport report)
      throws IOException {
    try (HeldReport held = new HeldReport(reportFormat != null)) {
      TransactionalProducer producer =
          TransactionalProducer.open(
              config, transaction.chooseId(), transaction.timeout(), connection.waiting());
      TransactionDelivery delivery =
          new TransactionDelivery(producer, template, input.unit(values), report, held);
      try (InterruptHandler interruption = InterruptHandler.listenUntil(delivery::interrupt)) {
        AcknowledgementCounter done = delivery.deliver(source, values.isEmpty());
        if (done == null) {
          return InterruptHandler.EXIT_CODE;
        }
        report.committed(done, interruption.isRequested());
        try {
          held.printTo(streams.out());
        } catch (IOException e) {
          if (!CheckedOutput.isClosedPipe(e)) {
            throw new CommandFailure(
                ExitCode.FAILED, e.getMessage() + "; the transaction was committed", null, e);
          }
        }
      }
    }
    return ExitCode.OK;
  }

  /** Throws if the report failed. The error has the record count, so that scripts do not resend. */
  private void requireReport(String written) {
    try {
      streams.out().check();
    } catch (IOException e) {
      throw new CommandFailure(ExitCode.FAILED, e.getMessage() + "; " + written, null, e);
    }
  }

  private void printMessage(String words) {
    if (Terminal.onStandardError()) {
      spec.commandLine().getErr().println(words);
      spec.commandLine().getErr().flush();
    }
  }
}
