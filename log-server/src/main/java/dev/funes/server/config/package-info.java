/** Parses and validates the configuration file and the environment variables that override it. */
@NullMarked
package dev.funes.server.config;

import org.jspecify.annotations.NullMarked;
