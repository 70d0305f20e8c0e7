package dev.funes.broker.quota;

/**
 * The limits that apply to requests of every protocol.
 *
 * @param recordBytesMax the size of one record: key, value and headers
 * @param batchBytesMax the size of one record batch, as sent
 * @param connectionBytesMax the bytes of appends in flight on one connection
 * @param connectionsMax the number of client connections
 * @param inFlightBytesMax the bytes of appends in flight on all connections
 * @param fetchBytesMax the bytes of fetch responses that wait for slow consumers
 * @param transactionTimeoutMillisMax the longest timeout that a transactional producer may ask for
 */
public record BrokerLimits(
    int recordBytesMax,
    int batchBytesMax,
    int connectionBytesMax,
    int connectionsMax,
    long inFlightBytesMax,
    long fetchBytesMax,
    int transactionTimeoutMillisMax) {}
