/** The gateway's background work: dead letters, unrouted records and abandoned definitions. */
@NullMarked
package dev.funes.gateway.forward;

import org.jspecify.annotations.NullMarked;
