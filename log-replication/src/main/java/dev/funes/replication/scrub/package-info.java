/**
 * Verifies segments in the background at a limited rate, and repairs corrupt or missing record
 * batches with copies from other replicas.
 */
@NullMarked
package dev.funes.replication.scrub;

import org.jspecify.annotations.NullMarked;
