/**
 * The {@code funes cluster} commands. They report cluster health, start scrubs, and change
 * membership, replica placement and leadership. The cluster carries out each change itself; a
 * command only requests it and polls until it is complete.
 */
@NullMarked
package dev.funes.cli.cluster;

import org.jspecify.annotations.NullMarked;
