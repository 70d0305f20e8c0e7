package dev.funes.broker.connection;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Identifies a connection in the cluster, as in {@code 2-hpv3k1x9c0}. */
record ConnectionId(int node, long number) implements Comparable<ConnectionId> {
  static final ConnectionId BEFORE_ALL = new ConnectionId(0, 0);

  private static final int RADIX = 36;
  private static final Pattern TEXT = Pattern.compile("([1-9][0-9]{0,6})-([0-9a-z]{1,12})");

  /** Throws {@link BrokerException} that names the field. */
  static ConnectionId parse(String field, String text) {
    Matcher parts = TEXT.matcher(text);
    if (!parts.matches()) {
      throw new BrokerException(
          BrokerErrors.invalid(field, field + " must be a connection id such as 2-hpv3k1x9c0"));
    }
    return new ConnectionId(
        Integer.parseInt(parts.group(1)), Long.parseLong(parts.group(2), RADIX));
  }

  @Override
  public int compareTo(ConnectionId other) {
    return node == other.node
        ? Long.compare(number, other.number)
        : Integer.compare(node, other.node);
  }

  @Override
  public String toString() {
    return node + "-" + Long.toString(number, RADIX);
  }
}
