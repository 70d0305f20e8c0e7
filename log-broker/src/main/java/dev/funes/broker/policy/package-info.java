/** Policies: their validation and storage, and their effect on queues and exchanges. */
@NullMarked
package dev.funes.broker.policy;

import org.jspecify.annotations.NullMarked;
