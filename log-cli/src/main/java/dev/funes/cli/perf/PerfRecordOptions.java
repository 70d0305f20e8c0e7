package dev.funes.cli.perf;

import dev.funes.cli.common.DurationConverter;
import dev.funes.cli.common.SizeConverter;
import dev.funes.cli.common.TextOptions;
import dev.funes.client.ClientConfig;
import dev.funes.client.Producer;
import dev.funes.client.WaitListener;
import dev.funes.record.Compression;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options for record content and producer settings. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields before the command is called
final class PerfRecordOptions {
  private static final long RECORD_BYTES_DEFAULT = 1 << 10;
  private static final long RECORD_BYTES_MAX = 32 << 20;
  private static final long BATCH_BYTES_MIN = 1 << 10;
  private static final long BATCH_BYTES_MAX = 4 << 20;
  private static final long LINGER_DAYS_MAX = 24;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Option(
      names = "--record-size",
      paramLabel = "SIZE",
      converter = SizeConverter.class,
      description = "Size of each record value. Default: 1KiB.")
  private @Nullable Long recordBytes;

  @Option(
      names = "--payload-file",
      paramLabel = "FILE",
      description =
          "Use the lines of this file as values instead of random bytes, repeating them as"
              + " needed.")
  private @Nullable Path payloadFile;

  @Mixin private TextOptions text;

  @Option(
      names = "--seed",
      paramLabel = "N",
      defaultValue = "1",
      description = "Seed for the random values and keys. Default: ${DEFAULT-VALUE}.")
  private long seed;

  @Option(
      names = "--keys",
      paramLabel = "N",
      defaultValue = "0",
      description =
          "Number of distinct keys, or 0 for records without keys. Default: ${DEFAULT-VALUE}.")
  private int keys;

  @Option(
      names = "--compression",
      paramLabel = "CODEC",
      description =
          "Compression codec: none, gzip, snappy, lz4 or zstd. Default: the client default (lz4).")
  private @Nullable String compression;

  @Option(
      names = "--linger",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description =
          "How long the producer waits for more records before it sends a batch. Default:"
              + " the client's adaptive linger.")
  private @Nullable Duration linger;

  @Option(
      names = "--batch-size",
      paramLabel = "SIZE",
      converter = SizeConverter.class,
      description = "Target batch size, from 1KiB to 4MiB. Default: the client default (64KiB).")
  private @Nullable Long batchBytes;

  /** Validates the options without contacting the cluster. */
  void check() {
    text.check();
    require(
        payloadFile != null || !(text.isRaw() || text.isCrlf()),
        "--raw and --crlf require --payload-file");
    require(
        payloadFile == null || recordBytes == null,
        "use --payload-file or --record-size, not both");
    long size = recordBytes();
    require(
        size >= 1 && size <= RECORD_BYTES_MAX,
        "--record-size: %d is not between 1 and %d".formatted(size, RECORD_BYTES_MAX));
    require(
        keys >= 0 && keys <= KeyGenerator.COUNT_MAX,
        "--keys: %d is not between 0 and %d".formatted(keys, KeyGenerator.COUNT_MAX));
    require(
        batchBytes == null || (batchBytes >= BATCH_BYTES_MIN && batchBytes <= BATCH_BYTES_MAX),
        "--batch-size: " + batchBytes + " is not between 1KiB and 4MiB");
    require(
        linger == null || linger.toDays() < LINGER_DAYS_MAX,
        "--linger: must be less than " + LINGER_DAYS_MAX + "d");
  }

  private void require(boolean condition, String message) {
    if (!condition) {
      throw new ParameterException(spec.commandLine(), message);
    }
  }

  private long recordBytes() {
    return recordBytes == null ? RECORD_BYTES_DEFAULT : recordBytes;
  }

  /** Applies the given options. Other settings keep the client's defaults. */
  ClientConfig configure(ClientConfig.Builder config) {
    if (compression != null) {
      config.compression(Compression.ofName(compression));
    }
    if (linger != null) {
      config.linger(linger);
    }
    if (batchBytes != null) {
      config.batchBytes(batchBytes.intValue());
    }
    return config.build();
  }

  /** Generates or loads the values before the run. */
  PayloadGenerator.Source payload() throws IOException {
    return payloadFile == null
        ? PayloadGenerator.random(seed, (int) recordBytes())
        : PayloadGenerator.repeated(PayloadFile.lines(payloadFile, text));
  }

  byte[][] keys() {
    return KeyGenerator.make(keys);
  }

  long seed() {
    return seed;
  }

  /** Opens one paced producer per client. */
  List<PerfWorker> producers(
      ClientConfig config,
      WaitListener waits,
      PayloadGenerator.Source payload,
      LoadTopic topic,
      RateShare pacing) {
    byte[][] made = keys();
    List<PerfWorker> workers = new ArrayList<>();
    for (int i = 0; i < pacing.clients(); i++) {
      workers.add(
          new ProduceWorker(
              Producer.open(config, waits),
              topic.name(),
              payload.of(i, pacing.clients()),
              KeyGenerator.of(made, seed, i),
              pacing.ofClient(i)));
    }
    return workers;
  }

  /** Adds the effective settings under their JSON names. */
  void describe(ClientConfig config, Map<String, Object> settings) {
    if (payloadFile == null) {
      settings.put("record_size", recordBytes());
    } else {
      settings.put("payload_file", payloadFile.toString());
    }
    settings.put("seed", seed);
    settings.put("keys", keys);
    settings.put("compression", config.compression().lowerCaseName());
    settings.put("linger_ms", config.linger().toMillis());
    settings.put("linger_adapts", config.lingerAdapts());
    settings.put("batch_size", config.batchBytes());
  }
}
