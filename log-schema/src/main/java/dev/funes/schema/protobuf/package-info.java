/** Parses, compares and applies Protobuf schemas. */
@NullMarked
package dev.funes.schema.protobuf;

import org.jspecify.annotations.NullMarked;
