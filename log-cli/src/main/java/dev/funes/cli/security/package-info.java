/** The {@code funes security} commands, which set up TLS for a cluster and issue certificates. */
@NullMarked
package dev.funes.cli.security;

import org.jspecify.annotations.NullMarked;
