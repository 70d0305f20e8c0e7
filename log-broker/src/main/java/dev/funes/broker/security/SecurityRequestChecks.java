package dev.funes.broker.security;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.security.PrincipalName;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Checks that the requests of this package share. Each throws {@link BrokerException}. */
final class SecurityRequestChecks {
  private SecurityRequestChecks() {}

  static BrokerException invalid(String field, String message) {
    return new BrokerException(BrokerErrors.invalid(field, message));
  }

  static void requireNoProblem(String field, @Nullable String problem) {
    if (problem != null) {
      throw invalid(field, problem);
    }
  }

  static void requireAtMost(String field, int count, int countMax) {
    if (count > countMax) {
      throw new BrokerException(
          BrokerErrors.overLimit(
              ErrorCode.INVALID_ARGUMENT,
              field,
              "a request must have at most %d %s, has %d".formatted(countMax, field, count),
              countMax));
    }
  }

  static String name(String field, String name) {
    requireNoProblem(field, PrincipalName.problem(name));
    return name;
  }

  static String principalOrAny(String principal) {
    return principal.equals(PrincipalName.ANY) ? principal : name("principal", principal);
  }

  /** Converts a constant of the API, which must be neither unspecified nor unknown. */
  static <P, V> V known(String field, Map<P, V> values, P constant) {
    V value = values.get(constant);
    if (value == null) {
      throw invalid(field, "%s must not be %s".formatted(field, constant));
    }
    return value;
  }
}
