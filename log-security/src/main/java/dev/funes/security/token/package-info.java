/** Verifies signed tokens (JWT) against the keys of a JWKS file or URL. */
@NullMarked
package dev.funes.security.token;

import org.jspecify.annotations.NullMarked;
