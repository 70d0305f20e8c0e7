/** The transaction coordinator: its operations, and the driver that completes transactions. */
@NullMarked
package dev.funes.broker.transaction;

import org.jspecify.annotations.NullMarked;
