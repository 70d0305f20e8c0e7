package dev.funes.client;

/**
 * The result of {@link Admin#upgradeCluster}. The levels are equal if there was nothing to raise.
 *
 * @param previousFeatureLevel the cluster's feature level before the call
 * @param featureLevel the level after the call; in a dry run, the level that it would have
 */
public record ClusterUpgrade(int previousFeatureLevel, int featureLevel) {}
