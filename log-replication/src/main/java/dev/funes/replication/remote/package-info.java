/** A node's use of the object store: uploads, reads through a cache, and deletion. */
@NullMarked
package dev.funes.replication.remote;

import org.jspecify.annotations.NullMarked;
