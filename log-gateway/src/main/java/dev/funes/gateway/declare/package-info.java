/** Declares and deletes exchanges, queues and bindings in the catalog. */
@NullMarked
package dev.funes.gateway.declare;

import org.jspecify.annotations.NullMarked;
