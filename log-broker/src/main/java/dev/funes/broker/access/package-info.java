/**
 * Authorization. Each API of the broker has a decorator here that checks and audits its operations.
 * A node without security does not use the decorators.
 */
@NullMarked
package dev.funes.broker.access;

import org.jspecify.annotations.NullMarked;
