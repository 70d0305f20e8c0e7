/** Runs the atomic commits of clients as transactions of the node. */
@NullMarked
package dev.funes.gateway.commit;

import org.jspecify.annotations.NullMarked;
