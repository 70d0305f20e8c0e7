/** Serves the OpenAPI description. */
@NullMarked
package dev.funes.http.openapi;

import org.jspecify.annotations.NullMarked;
