/**
 * Copies topics with their offsets from a Kafka source, or within a cluster. It is an ordinary
 * client of both sides.
 */
@NullMarked
package dev.funes.mirror;

import org.jspecify.annotations.NullMarked;
