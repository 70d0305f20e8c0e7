/** The client of OAuth's device flow (RFC 8628), with which {@code funes login} gets its tokens. */
@NullMarked
package dev.funes.security.device;

import org.jspecify.annotations.NullMarked;
