/** The entry point, which selects the parser for a schema type. */
@NullMarked
package dev.funes.schema.parser;

import org.jspecify.annotations.NullMarked;
