package dev.funes.store.backup;

import dev.funes.store.ObjectInfo;
import dev.funes.store.ObjectStore;
import dev.funes.store.StoreException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * A cluster that has backups or tiered segments in a store.
 *
 * @param uuid empty if the cluster has none yet
 * @param addresses the Raft addresses of its nodes
 * @param dataIds the random ids of its data directories. They link a cluster to what it stored
 *     before it had a UUID
 */
public record StoreOwner(String uuid, String name, List<String> addresses, List<String> dataIds) {
  private static final String CLUSTERS = "clusters/";

  public StoreOwner {
    addresses = List.copyOf(addresses);
    dataIds = List.copyOf(dataIds);
    // They are printed.
    name = name.replaceAll("[^ -~]", "?");
    if (!(uuid + name + String.join("", dataIds)).matches("[ -~]+")) {
      throw new IllegalArgumentException("the name and ids of a cluster must be printable");
    }
  }

  /** The UUID. Until the cluster has one, the id of a data directory identifies it. */
  public String id() {
    return (uuid.isEmpty() && !dataIds.isEmpty()) ? dataIds.getFirst() : uuid;
  }

  /** The name and the id, for messages. */
  public String label() {
    return name + " (" + (id().isEmpty() ? "unknown id" : id()) + ")";
  }

  public boolean sameClusterAs(StoreOwner other) {
    return (uuid.isEmpty() || other.uuid.isEmpty())
        ? (equals(other) || !Collections.disjoint(dataIds, other.dataIds))
        : uuid.equals(other.uuid);
  }

  /** The key under which a running cluster registers in its store. */
  public String registrationKey() {
    return CLUSTERS + id();
  }

  /** Returns the registrations of all clusters that have run with a store. */
  public static List<StoreOwner> registered(ObjectStore store) throws StoreException {
    List<StoreOwner> owners = new ArrayList<>();
    for (ObjectInfo object : store.list(CLUSTERS)) {
      read(store, object.key()).ifPresent(owners::add);
    }
    return owners;
  }

  /** Returns nothing if the object is missing or damaged. */
  public static Optional<StoreOwner> read(ObjectStore store, String key) throws StoreException {
    try {
      return Optional.of(BackupDocuments.decode(key, store.get(key), StoreOwner.class));
    } catch (StoreException e) {
      if (e.isDamage()) {
        return Optional.empty();
      }
      throw e;
    }
  }

  public void write(ObjectStore store, String key) throws IOException {
    store.put(key, BackupDocuments.encode(this));
  }
}
