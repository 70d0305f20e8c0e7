/**
 * Admission control: limits on connections and on the bytes that requests and responses hold, and
 * the quotas of principals.
 */
@NullMarked
package dev.funes.broker.quota;

import org.jspecify.annotations.NullMarked;
