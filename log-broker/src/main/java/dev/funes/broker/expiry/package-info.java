/** Finds what a restored or recovered cluster would delete because of the age of its data. */
@NullMarked
package dev.funes.broker.expiry;

import org.jspecify.annotations.NullMarked;
