/** Creates a certificate authority, and issues certificates for nodes and users. */
@NullMarked
package dev.funes.security.pki;

import org.jspecify.annotations.NullMarked;
