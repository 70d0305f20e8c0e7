package dev.funes.gateway.declare;

import static dev.funes.gateway.DeclarationArguments.DEAD_LETTER_STRATEGY;
import static dev.funes.gateway.DeclarationArguments.DELIVERY_LIMIT;
import static dev.funes.gateway.DeclarationArguments.OVERFLOW;
import static dev.funes.gateway.DeclarationArguments.QUEUE_TYPE;

import dev.funes.gateway.ArgumentTable;
import dev.funes.gateway.DeclarationArguments;
import dev.funes.gateway.ExchangeTypes;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.GatewayException.Difference;
import dev.funes.gateway.GatewayException.Setting;
import dev.funes.gateway.QueueArguments;
import dev.funes.proto.v1.Exchange;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Compares a declaration with what exists. */
final class DeclarationEquivalence {
  private DeclarationEquivalence() {}

  /** Throws INEQUIVALENT for the first setting that differs. */
  static void require(String subject, Map<Setting, String> received, Map<Setting, String> current) {
    for (Setting setting : Setting.values()) {
      var difference =
          new Difference(
              setting,
              Optional.ofNullable(received.get(setting)),
              Optional.ofNullable(current.get(setting)));
      if (!difference.received().equals(difference.current())) {
        String message =
            "%s exists with another %s: received %s but current is %s"
                .formatted(
                    subject,
                    setting.name().toLowerCase(Locale.ROOT).replace('_', '-'),
                    shown(difference.received()),
                    shown(difference.current()));
        throw new GatewayException(GatewayException.Kind.INEQUIVALENT, message, difference);
      }
    }
  }

  /**
   * Throws INEQUIVALENT if a queue would handle poison messages, dead letters or overflow otherwise
   * than a declaration asks. One without a type fits both, because a virtual host's default may
   * have set it.
   */
  static void requireSameHandling(String subject, QueueArguments received, ArgumentTable stored) {
    DeclarationArguments.requireStorable(received.table(), subject);
    QueueArguments current = new DeclarationArguments(stored.values(), subject).ofQueue();
    boolean hasType =
        received.table().text(QUEUE_TYPE).filter(type -> !type.equals("undefined")).isPresent();
    String name;
    if (hasType && received.quorum() != current.quorum()) {
      name = QUEUE_TYPE;
    } else if (received.deadLettersAtLeastOnce() != current.deadLettersAtLeastOnce()) {
      name = DEAD_LETTER_STRATEGY;
    } else if (received.overflow() != current.overflow()) {
      name = OVERFLOW; // Also without a limit, because a policy can add one.
    } else if (current.quorum()
        && received.disablesDeliveryLimit() != current.disablesDeliveryLimit()) {
      name = DELIVERY_LIMIT;
    } else {
      return;
    }
    throw new GatewayException(
        GatewayException.Kind.INEQUIVALENT,
        "inequivalent arg '%s' for %s: received %s but current is %s"
            .formatted(name, subject, shown(received.table(), name), shown(stored, name)));
  }

  static Map<Setting, String> settings(Exchange exchange) {
    Map<Setting, String> settings = new EnumMap<>(Setting.class);
    settings.put(Setting.TYPE, ExchangeTypes.name(exchange));
    settings.put(Setting.DURABLE, Boolean.toString(exchange.getDurable()));
    settings.put(Setting.AUTO_DELETE, Boolean.toString(exchange.getAutoDelete()));
    settings.put(Setting.INTERNAL, Boolean.toString(exchange.getInternal()));
    if (exchange.hasAlternateExchange()) {
      settings.put(Setting.ALTERNATE_EXCHANGE, exchange.getAlternateExchange());
    }
    return settings;
  }

  private static String shown(ArgumentTable table, String name) {
    return shown(Optional.ofNullable(table.values().get(name)).map(Object::toString));
  }

  private static String shown(Optional<String> value) {
    return value.map(text -> "'" + GatewayException.shown(text) + "'").orElse("none");
  }
}
