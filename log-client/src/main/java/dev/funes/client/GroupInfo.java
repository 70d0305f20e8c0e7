package dev.funes.client;

import org.jspecify.annotations.Nullable;

/**
 * A summary of a consumer group, as returned by {@link Admin#listGroups}.
 *
 * @param name the group's name
 * @param state the group's current state
 * @param memberCount the number of members
 * @param offsetCount the number of partitions with a committed offset
 * @param classic the protocol of a classic Kafka group, or null for a native group
 */
public record GroupInfo(
    String name,
    GroupState state,
    int memberCount,
    int offsetCount,
    @Nullable ClassicProtocol classic) {}
