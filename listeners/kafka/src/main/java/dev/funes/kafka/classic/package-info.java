/** Membership in classic groups, whose members compute their own assignment. */
@NullMarked
package dev.funes.kafka.classic;

import org.jspecify.annotations.NullMarked;
