/** The stored form of backups: manifests, and files that consist of shared chunks. */
@NullMarked
package dev.funes.store.backup;

import org.jspecify.annotations.NullMarked;
