package dev.funes.broker.access;

import org.jspecify.annotations.Nullable;

/**
 * The permissions that a request or stream needs, evaluated against the current rules each time.
 */
@FunctionalInterface
interface AccessRequirement {
  /** Returns a permission that the principal lacks, or null if it has all that it needs. */
  @Nullable RequiredPermission missing();
}
