/** {@code funes schema}. The nodes parse the schemas. */
@NullMarked
package dev.funes.cli.schema;

import org.jspecify.annotations.NullMarked;
