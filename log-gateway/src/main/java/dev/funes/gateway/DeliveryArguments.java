package dev.funes.gateway;

import dev.funes.broker.QueueAttributes;
import dev.funes.proto.v1.QueueSettings;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Reads a queue's arguments for fairness and the delivery rate. */
final class DeliveryArguments {
  static final List<String> NAMES =
      List.of(DeclarationArguments.FAIR, DeclarationArguments.DELIVERY_RATE);

  private DeliveryArguments() {}

  static boolean areIn(ArgumentTable table) {
    return NAMES.stream().anyMatch(table::has);
  }

  static boolean isFair(ArgumentTable table) {
    return Objects.equals(table.values().get(DeclarationArguments.FAIR), true);
  }

  /** Returns the settings that the arguments give. Throws INVALID. */
  static QueueSettings settings(QueueArguments queue) {
    return settings(queue.table().values(), queue.isStream());
  }

  /** Returns the names of the stored arguments that a new queue would reject. */
  static List<String> invalid(ArgumentTable table, boolean isStream) {
    return NAMES.stream()
        .filter(name -> table.has(name) && !isValid(table, name, isStream))
        .toList();
  }

  private static boolean isValid(ArgumentTable table, String name, boolean isStream) {
    Map<String, Object> alone = table.values();
    alone.keySet().removeIf(other -> !other.equals(name));
    try {
      var _ = settings(alone, isStream);
      return true;
    } catch (GatewayException e) {
      return false;
    }
  }

  private static QueueSettings settings(Map<String, Object> values, boolean isStream) {
    var arguments = new DeclarationArguments(values, "a queue");
    if (isStream) {
      arguments.reject(NAMES, "a stream cannot have it");
    }
    QueueSettings.Builder settings = QueueSettings.newBuilder();
    if (arguments.flag(DeclarationArguments.FAIR)) {
      settings.setFair(true);
    }
    arguments
        .number(DeclarationArguments.DELIVERY_RATE, 0, QueueAttributes.DELIVERY_RATE_MAX)
        .ifPresent(rate -> settings.setDeliveryRate((int) rate));
    return settings.build();
  }
}
