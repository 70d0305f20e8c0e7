/** The replicated state of tiered storage: which segments are in the object store, and where. */
@NullMarked
package dev.funes.replication.tier;

import org.jspecify.annotations.NullMarked;
