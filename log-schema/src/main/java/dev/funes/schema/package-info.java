/** Schemas and their formats. */
@NullMarked
package dev.funes.schema;

import org.jspecify.annotations.NullMarked;
