package dev.funes.replication.remote;

import dev.funes.cluster.ClusterMembers;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.Placement;
import dev.funes.replication.tier.TierKeys;
import dev.funes.store.ObjectStore;
import dev.funes.store.backup.StoreOwner;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

/** Registers the cluster in its store, and marks its namespaces. Thread-safe; calls block. */
public final class StoreOwnership {
  private final ObjectStore store;
  private final Supplier<StoreOwner> self;
  private final LongAdder created = new LongAdder();

  StoreOwnership(ObjectStore store, Supplier<StoreOwner> self) {
    this.store = store;
    this.self = self;
  }

  /** Describes a cluster by its metadata. */
  public static StoreOwner of(Placement placement, ClusterMembers members) {
    return new StoreOwner(
        members.uuid(),
        placement.clusterId(),
        placement.nodes().stream().map(NodeEndpoint::raftAddress).toList(),
        members.dataIds().values().stream()
            .filter(id -> !id.isEmpty() && !ClusterMembers.isReservation(id))
            .toList());
  }

  /** Counts the marks that were missing, which is a sign that other objects are missing too. */
  long created() {
    return created.sum();
  }

  /**
   * Writes the registration if it is missing.
   *
   * @param updates also replaces an outdated one
   */
  void register(boolean updates) throws IOException {
    StoreOwner owner = self.get();
    if (!owner.id().isEmpty()) {
      Optional<StoreOwner> found = StoreOwner.read(store, owner.registrationKey());
      if (found.isEmpty() || (updates && !found.get().equals(owner))) {
        owner.write(store, owner.registrationKey());
      }
    }
  }

  /** Marks a namespace as this cluster's, or throws if it has the UUID of another one. */
  void claim(String namespace) throws IOException {
    StoreOwner found = StoreOwner.read(store, TierKeys.owner(namespace)).orElse(null);
    StoreOwner owner = self.get();
    if (found != null && !found.uuid().isEmpty() && !found.uuid().equals(owner.uuid())) {
      throw new IOException(TierKeys.group(namespace) + " belongs to cluster " + found.label());
    }
    if (found == null) {
      created.increment();
    }
    if (!owner.equals(found)) {
      owner.write(store, TierKeys.owner(namespace));
    }
  }
}
