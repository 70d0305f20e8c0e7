/** Object stores, and the form that segments have in them. */
@NullMarked
package dev.funes.store;

import org.jspecify.annotations.NullMarked;
