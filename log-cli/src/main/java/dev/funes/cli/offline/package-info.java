/**
 * The {@code funes dump} and {@code funes verify} commands. They read segment files directly, do
 * not modify them, and do not need a running node.
 */
@NullMarked
package dev.funes.cli.offline;

import org.jspecify.annotations.NullMarked;
