/** Writes the audit log: authentications, denials and admin calls as JSON lines. */
@NullMarked
package dev.funes.broker.audit;

import org.jspecify.annotations.NullMarked;
