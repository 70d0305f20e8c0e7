/** Parses, compares and applies Avro schemas. */
@NullMarked
package dev.funes.schema.avro;

import org.jspecify.annotations.NullMarked;
