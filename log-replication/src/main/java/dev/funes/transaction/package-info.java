/** The stored values of transactions: the coordinator's record, and the participants' slots. */
@NullMarked
package dev.funes.transaction;

import org.jspecify.annotations.NullMarked;
