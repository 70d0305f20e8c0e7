package dev.funes.broker.access;

import org.jspecify.annotations.Nullable;

/** What a request or a stream needs. It is evaluated against the current rules each time. */
@FunctionalInterface
interface AccessRequirement {
  /** Returns a permission that the principal lacks, or null if it has all that it needs. */
  @Nullable RequiredPermission missing();
}
