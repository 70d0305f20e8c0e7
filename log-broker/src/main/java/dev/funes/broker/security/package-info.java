/** Manages users, access rules and quotas. */
@NullMarked
package dev.funes.broker.security;

import org.jspecify.annotations.NullMarked;
