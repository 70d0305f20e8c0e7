/** The JSON and query protocols of AWS. */
@NullMarked
package dev.funes.aws.wire;

import org.jspecify.annotations.NullMarked;
