package dev.funes.time;

/**
 * A node's cluster time at one instant, as it is stored and sent to other nodes. Times are in
 * microseconds since the Unix epoch.
 *
 * @param acceptedMicros the time that expiry follows
 * @param agreedMicros the time of the majority's wall clocks
 * @param targetMicros the time that is accepted when the hold ends, as of this instant
 * @param holdMicros the rest of the hold; negative without one
 */
public record TimeState(
    long acceptedMicros, long agreedMicros, long targetMicros, long holdMicros) {}
