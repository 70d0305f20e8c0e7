/** Exchanges, routing and publishing, shared by the listeners of messaging protocols. */
@NullMarked
package dev.funes.gateway;

import org.jspecify.annotations.NullMarked;
