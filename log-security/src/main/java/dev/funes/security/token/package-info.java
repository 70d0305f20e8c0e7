/** Verifies signed tokens (JWT) against the keys of a local JWKS file. */
@NullMarked
package dev.funes.security.token;

import org.jspecify.annotations.NullMarked;
