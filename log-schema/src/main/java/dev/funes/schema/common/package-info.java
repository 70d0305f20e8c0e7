/** Code that several schema formats share: work limits, JSON values and regular expressions. */
@NullMarked
package dev.funes.schema.common;

import org.jspecify.annotations.NullMarked;
