package dev.funes.gateway;

import java.util.List;

/**
 * A message for a topic subscriber. Overlapping subscriptions of a session give one delivery.
 *
 * @param id from 1 to {@link SessionSpec#ID_MAX}; 0 with QoS 0, which is not acknowledged
 * @param retained the message was retained before the subscription, or it was published as retained
 *     and a subscription keeps that flag
 * @param identifiers those of the matching subscriptions that have one
 * @param message shared with other subscribers
 */
public record TopicDelivery(
    int id,
    int qos,
    boolean duplicate,
    boolean retained,
    List<Integer> identifiers,
    Message message,
    long offset,
    long timestampMillis) {}
