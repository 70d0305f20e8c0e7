package dev.funes.amqp.transport;

import dev.funes.amqp.channel.AmqpMeters;
import dev.funes.broker.Broker;
import dev.funes.gateway.Gateway;
import dev.funes.listener.CloseLog;
import dev.funes.listener.MemoryBudget;
import java.time.InstantSource;

/**
 * What all connections of the listener share.
 *
 * @param memory counts what connections hold outside the gateway: partial messages, waiting
 *     commands, transactions, unacknowledged deliveries and unread frames
 */
record Transport(
    Broker broker,
    Gateway gateway,
    InstantSource clock,
    AmqpMeters meters,
    MemoryBudget memory,
    CloseLog log) {}
