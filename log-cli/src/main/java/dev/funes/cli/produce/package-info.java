/**
 * {@code funes produce}: writes records from arguments, a file or standard input. Input is streamed
 * unless it must form one record or batch. A record counts as written once it is acknowledged, and
 * an error names the input line that failed.
 */
@NullMarked
package dev.funes.cli.produce;

import org.jspecify.annotations.NullMarked;
