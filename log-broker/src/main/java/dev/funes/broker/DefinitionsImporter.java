package dev.funes.broker;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The importer of RabbitMQ's definitions that {@code funes apply} uses, as a component for
 * listeners. Thread-safe.
 */
public interface DefinitionsImporter {
  /** What the caller may do beyond its access rules. */
  interface Authority {
    Authority NONE = new Authority() {};

    /** For the queues and exchanges of a virtual host, or of all if it is null. */
    default Grant inHost(@Nullable String virtualHost) {
      return Grant.NONE;
    }

    default Grant onPolicies(String virtualHost) {
      return Grant.NONE;
    }

    /** True if the caller may manage users and virtual hosts. */
    default boolean isAdministrator() {
      return false;
    }
  }

  /**
   * Checks a file, imports it, and returns the warnings. There is no plan to review, so an entry
   * that Funes does not support is an error. It blocks, and throws {@link BrokerException}.
   *
   * @param onlyHost the virtual host for all entries; null if each names its own
   */
  List<String> importFile(
      RequestContext context, Authority authority, @Nullable String onlyHost, byte[] file);
}
