/** Tests of the documentation: its links, and the commands of the README and the tour. */
@NullMarked
package dev.funes.readme;

import org.jspecify.annotations.NullMarked;
