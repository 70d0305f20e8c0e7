/** Verifies certificates, passwords and tokens. */
@NullMarked
package dev.funes.broker.authentication;

import org.jspecify.annotations.NullMarked;
