/** Changes the catalog from any node, and waits until the other nodes have the change. */
@NullMarked
package dev.funes.broker.catalog;

import org.jspecify.annotations.NullMarked;
