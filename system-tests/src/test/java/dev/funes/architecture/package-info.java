/** Checks the dependencies between the packages of all modules. */
@NullMarked
package dev.funes.architecture;

import org.jspecify.annotations.NullMarked;
