/**
 * The {@code funes server} and {@code funes dev} commands, which run nodes in this process. Client
 * commands do not load this package or the server classes that it uses.
 */
@NullMarked
package dev.funes.cli.node;

import org.jspecify.annotations.NullMarked;
