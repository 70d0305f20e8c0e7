/** Admission control: limits on connections and on the bytes that requests and responses hold. */
@NullMarked
package dev.funes.broker.quota;

import org.jspecify.annotations.NullMarked;
