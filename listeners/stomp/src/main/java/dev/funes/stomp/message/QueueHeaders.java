package dev.funes.stomp.message;

import dev.funes.gateway.DeclarationArguments;
import dev.funes.gateway.QueueArguments;
import dev.funes.gateway.QueueSpec;
import dev.funes.stomp.frame.ClientFrame;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/** Reads the headers with which a SEND or SUBSCRIBE frame describes the queue that it creates. */
public final class QueueHeaders {
  private static final Set<String> TEXTS =
      Set.of(
          DeclarationArguments.DEAD_LETTER_EXCHANGE, DeclarationArguments.DEAD_LETTER_ROUTING_KEY);

  /** Some are listed so that they are rejected instead of ignored. */
  private static final Set<String> OTHERS =
      Set.of(
          DeclarationArguments.MESSAGE_TTL,
          DeclarationArguments.MAX_LENGTH,
          DeclarationArguments.EXPIRES,
          DeclarationArguments.DELIVERY_LIMIT,
          DeclarationArguments.CONSUMER_TIMEOUT,
          DeclarationArguments.SINGLE_ACTIVE_CONSUMER,
          "x-max-age",
          "x-max-length-bytes",
          "x-max-priority",
          "x-overflow",
          "x-queue-type",
          "x-stream-filter",
          "x-stream-offset");

  private QueueHeaders() {}

  /** Throws INVALID if an argument is invalid or unsupported. */
  public static QueueArguments arguments(ClientFrame frame) {
    Map<String, Object> values = new LinkedHashMap<>();
    frame
        .headers()
        .forEach(
            (name, text) -> {
              if (TEXTS.contains(name)) {
                values.put(name, text);
              } else if (OTHERS.contains(name)) {
                values.put(name, typed(text));
              }
            });
    return values.isEmpty()
        ? QueueArguments.NONE
        : new DeclarationArguments(values, "the queue of " + frame.command()).ofQueue();
  }

  /** Describes a queue that several connections can use. By default, it stays until deleted. */
  public static QueueSpec named(ClientFrame frame, String name) {
    return new QueueSpec(
        name,
        frame.flag("durable", true),
        frame.flag("exclusive", false),
        frame.flag("auto-delete", false),
        arguments(frame));
  }

  /** True if the frame leaves every setting of the queue open, so that any existing queue fits. */
  public static boolean isDefault(QueueSpec queue) {
    return !queue.exclusive()
        && !queue.autoDelete()
        && queue.arguments().equals(QueueArguments.NONE);
  }

  private static Object typed(String text) {
    if (text.matches("-?\\d{1,18}")) {
      return Long.valueOf(text);
    }
    return text.matches("(?i)true|false") ? Boolean.valueOf(text) : text;
  }
}
