/** The schema registry, and the validation and decoding of records. */
@NullMarked
package dev.funes.broker.schema;

import org.jspecify.annotations.NullMarked;
