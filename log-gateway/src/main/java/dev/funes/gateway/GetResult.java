package dev.funes.gateway;

/**
 * The result of {@link GatewayClient#get}.
 *
 * @param remaining the approximate number of messages that are still ready
 */
public record GetResult(ReceivedMessage received, long remaining) {}
