package dev.funes.broker;

import dev.funes.proto.v1.DelayedRetry;
import java.util.List;
import java.util.Optional;

/** The names of the kinds of delayed retry, which are RabbitMQ's. */
public final class DelayedRetries {
  /** By the number of their constant. */
  public static final List<String> NAMES = List.of("disabled", "all", "failed", "returned");

  private DelayedRetries() {}

  public static Optional<DelayedRetry> parse(String name) {
    return Optional.ofNullable(DelayedRetry.forNumber(NAMES.indexOf(name)));
  }

  public static String format(DelayedRetry retry) {
    return retry == DelayedRetry.UNRECOGNIZED ? "unknown" : NAMES.get(retry.getNumber());
  }
}
