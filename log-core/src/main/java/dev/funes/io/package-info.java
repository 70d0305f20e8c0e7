/**
 * Low-level file I/O: Linux system calls, direct I/O, background write-back and directory fsync.
 * This package depends only on the JDK and knows nothing about segments or records.
 */
@NullMarked
package dev.funes.io;

import org.jspecify.annotations.NullMarked;
