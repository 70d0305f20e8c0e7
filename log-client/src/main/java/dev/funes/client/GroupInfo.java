package dev.funes.client;

/**
 * A summary of a consumer group, as returned by {@link Admin#listGroups}.
 *
 * @param name the group's name
 * @param state the group's current state
 * @param memberCount the number of members
 * @param offsetCount the number of partitions with a committed offset
 */
public record GroupInfo(String name, GroupState state, int memberCount, int offsetCount) {}
