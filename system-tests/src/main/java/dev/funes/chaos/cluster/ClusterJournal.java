package dev.funes.chaos.cluster;

/** Receives progress messages about the cluster. Must be thread-safe. */
@FunctionalInterface
public interface ClusterJournal {
  void say(String line);
}
