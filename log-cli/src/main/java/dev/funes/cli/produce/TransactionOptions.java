package dev.funes.cli.produce;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.DurationConverter;
import dev.funes.cli.common.ExitCode;
import dev.funes.client.TransactionalProducer;
import java.time.Duration;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code funes produce} for writing the input in a transaction. */
final class TransactionOptions {
  @Option(names = "--transaction", description = "Write all records or none, across partitions.")
  private boolean transaction;

  @Option(
      names = "--transactional-id",
      paramLabel = "ID",
      description = "Like --transaction, and fence any producer that has this id.")
  private @Nullable String id;

  @Option(
      names = "--transaction-timeout",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description =
          "Like --transaction, and abort it this long after its first record. Default: 1m.")
  private @Nullable Duration timeout;

  boolean isRequested() {
    return transaction || id != null || timeout != null;
  }

  void validate() {
    if (id != null && id.isEmpty()) {
      throw new CommandFailure(ExitCode.USAGE, "--transactional-id: must not be empty");
    }
    if (timeout().toMillis() < 1 || timeout().compareTo(Duration.ofDays(1)) > 0) {
      throw new CommandFailure(
          ExitCode.USAGE, "--transaction-timeout: must be between 1ms and 24h");
    }
  }

  /** Returns the given id, or a new one on each call. */
  String chooseId() {
    return id == null ? "funes-produce-" + UUID.randomUUID() : id;
  }

  Duration timeout() {
    return Objects.requireNonNullElse(timeout, TransactionalProducer.TIMEOUT_DEFAULT);
  }
}
