/** The routes that produce and read records. */
@NullMarked
package dev.funes.http.records;

import org.jspecify.annotations.NullMarked;
