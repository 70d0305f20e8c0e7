/**
 * The duplicate test: sends records through a faulty proxy and verifies that each is stored once.
 */
@NullMarked
package dev.funes.chaos.idempotence;

import org.jspecify.annotations.NullMarked;
