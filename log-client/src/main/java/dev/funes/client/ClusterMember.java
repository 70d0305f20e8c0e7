package dev.funes.client;

import org.jspecify.annotations.Nullable;

/**
 * A node as recorded in the cluster's metadata.
 *
 * @param node its id, addresses and zone
 * @param duty whether it is active, drained or being replaced
 * @param successor the id of the node that replaces it, or null
 * @param dataId the id of its data directory; empty until the node has registered
 */
public record ClusterMember(
    ClusterNode node, NodeDuty duty, @Nullable Integer successor, String dataId) {}
