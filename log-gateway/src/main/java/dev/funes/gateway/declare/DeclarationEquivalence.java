package dev.funes.gateway.declare;

import dev.funes.gateway.ExchangeTypes;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.GatewayException.Difference;
import dev.funes.gateway.GatewayException.Setting;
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

  private static String shown(Optional<String> value) {
    return value.map(text -> "'" + GatewayException.shown(text) + "'").orElse("none");
  }
}
