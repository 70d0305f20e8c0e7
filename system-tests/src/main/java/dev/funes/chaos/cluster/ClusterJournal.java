package dev.funes.chaos.cluster;

/** Hears what happens to the cluster. Called by many threads. */
@FunctionalInterface
public interface ClusterJournal {
  void say(String line);
}
