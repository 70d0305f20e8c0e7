/** Exports the definitions of a cluster as YAML, and plans and applies such files (ADR 95). */
@NullMarked
package dev.funes.server.definitions;

import org.jspecify.annotations.NullMarked;
