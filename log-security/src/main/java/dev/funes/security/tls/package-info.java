/** The certificate and the trusted authorities of a node, which reload without a restart. */
@NullMarked
package dev.funes.security.tls;

import org.jspecify.annotations.NullMarked;
