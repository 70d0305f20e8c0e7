/** Tables of rows with conditional changes, which any node can use. */
@NullMarked
package dev.funes.broker.rows;

import org.jspecify.annotations.NullMarked;
