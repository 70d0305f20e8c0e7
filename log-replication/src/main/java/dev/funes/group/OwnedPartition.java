package dev.funes.group;

/**
 * A member's ownership of a partition.
 *
 * @param grantedGeneration the group's generation when the partition was assigned to the member
 * @param revoking true once the member has been asked to release it
 */
public record OwnedPartition(long grantedGeneration, boolean revoking) {}
