/** The schema API, independent of formats. Each format has a subpackage. */
@NullMarked
package dev.funes.schema;

import org.jspecify.annotations.NullMarked;
