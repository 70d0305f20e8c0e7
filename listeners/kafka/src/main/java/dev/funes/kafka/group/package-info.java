/** Committed offsets and the administration of consumer groups. */
@NullMarked
package dev.funes.kafka.group;

import org.jspecify.annotations.NullMarked;
