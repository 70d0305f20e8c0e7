package dev.funes.gateway.transientqueue;

import java.time.InstantSource;
import java.util.Map;
import java.util.concurrent.Executor;

/**
 * What the taps of a node share.
 *
 * @param thread the one thread that may use the taps
 * @param taps the open taps by id
 */
record TransientQueueContext(
    Executor thread,
    InstantSource clock,
    Map<String, LiveTransientQueue> taps,
    InboxReader inbox,
    InboxRereads rereads,
    TransientQueueMemory memory,
    TransientQueueMeters meters) {}
