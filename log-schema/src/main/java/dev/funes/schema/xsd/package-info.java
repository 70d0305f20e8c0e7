/** Parses and applies XML schemas. */
@NullMarked
package dev.funes.schema.xsd;

import org.jspecify.annotations.NullMarked;
