/** Parses, compares and applies JSON schemas. */
@NullMarked
package dev.funes.schema.json;

import org.jspecify.annotations.NullMarked;
