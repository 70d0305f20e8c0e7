/**
 * The interface between protocol listeners and a node. A {@link dev.funes.broker.Listener} decodes
 * a request, calls the {@link dev.funes.broker.Broker} and encodes the result. Validation, routing
 * to other nodes and quotas are implemented once, in the subpackages.
 *
 * <p>Append, fetch, offset lookup, commit and errors use plain Java types. Administrative
 * operations use the protobuf messages of the public API as values.
 */
@NullMarked
package dev.funes.broker;

import org.jspecify.annotations.NullMarked;
