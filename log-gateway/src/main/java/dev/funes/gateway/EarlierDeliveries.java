package dev.funes.gateway;

import java.util.OptionalInt;

/**
 * How often a message has been delivered before.
 *
 * @param failed those that count towards the delivery limit; present only if the queue has
 *     unlimited nacks
 */
public record EarlierDeliveries(int all, OptionalInt failed) {
  public static EarlierDeliveries of(int all) {
    return new EarlierDeliveries(all, OptionalInt.empty());
  }
}
