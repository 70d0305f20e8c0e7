package dev.funes.broker;

import dev.funes.proto.v1.BackupStatus;
import org.jspecify.annotations.Nullable;

/**
 * How recently the cluster was backed up.
 *
 * @param configured false if this node has no object store
 * @param last the cluster's newest complete backup in the store
 * @param storeProblem why the store cannot be read, in which case {@code last} is unknown
 * @param attempt a later backup that is running or has failed. It lacks its problem, which may name
 *     a topic
 */
public record BackupOverview(
    boolean configured,
    @Nullable Stored last,
    @Nullable String storeProblem,
    @Nullable BackupStatus attempt) {
  /** A complete backup, which shows the cluster at {@code timeMillis}. */
  public record Stored(String id, long timeMillis, long sizeBytes, long uploadedBytes) {}
}
