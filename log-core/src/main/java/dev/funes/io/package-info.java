/**
 * Low-level file I/O and all native calls of a node: direct I/O, background write-back, page cache
 * eviction, file system and directory fsync, and immediate process exit. This package depends only
 * on the JDK and knows nothing about segments or records.
 */
@NullMarked
package dev.funes.io;

import org.jspecify.annotations.NullMarked;
