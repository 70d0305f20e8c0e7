/** Kafka's admin APIs for access rules, SCRAM credentials and client quotas. */
@NullMarked
package dev.funes.kafka.security;

import org.jspecify.annotations.NullMarked;
