/** The routes for metrics and health. */
@NullMarked
package dev.funes.http.monitoring;

import org.jspecify.annotations.NullMarked;
