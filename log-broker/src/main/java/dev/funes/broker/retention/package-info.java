/** Deletes consumed records before their topic's retention would. */
@NullMarked
package dev.funes.broker.retention;

import org.jspecify.annotations.NullMarked;
