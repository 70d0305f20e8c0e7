/** Tests of the documentation: its links, and the README's commands. */
@NullMarked
package dev.funes.readme;

import org.jspecify.annotations.NullMarked;
