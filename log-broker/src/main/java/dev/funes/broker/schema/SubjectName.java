package dev.funes.broker.schema;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.GroupName;
import java.nio.charset.StandardCharsets;

/** The rule for the names of subjects. */
final class SubjectName {

  private static final int BYTES_MAX = 255;

  private SubjectName() {}

  /** Returns the name, or throws {@link BrokerException}. */
  static String require(String name) {
    int bytes = name.getBytes(StandardCharsets.UTF_8).length;
    if (bytes > BYTES_MAX) {
      throw invalid("subject must have at most %d bytes, has %d".formatted(BYTES_MAX, bytes));
    }
    GroupName.require("subject", name);
    if (name.equals("*") || !name.equals(name.strip())) {
      throw invalid("subject must not be '*', or start or end with white space");
    }
    if (name.startsWith(":.")) {
      throw invalid("subject must not start with ':.', because schema contexts are not supported");
    }
    return name;
  }

  private static BrokerException invalid(String message) {
    return new BrokerException(BrokerErrors.invalid("subject", message));
  }
}
