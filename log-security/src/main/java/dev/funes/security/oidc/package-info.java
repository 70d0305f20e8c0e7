/** OpenID Connect's code flow with PKCE, with which users log in to the console. */
@NullMarked
package dev.funes.security.oidc;

import org.jspecify.annotations.NullMarked;
