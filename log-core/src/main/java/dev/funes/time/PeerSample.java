package dev.funes.time;

/**
 * The response of another node.
 *
 * @param sentMicros the monotonic time of the request
 * @param receivedMicros the monotonic time of the response
 */
public record PeerSample(ClockReading reading, long sentMicros, long receivedMicros) {}
