package dev.funes.broker;

import dev.funes.proto.v1.Author;
import dev.funes.security.Operation;
import dev.funes.security.Resource;

/** What one request may do beyond the access rules. A rule that denies still wins. Thread-safe. */
public interface Grant {
  Grant NONE = (_, _) -> false;

  boolean allows(Operation operation, Resource resource);

  /** Adds what a node must know to forward messages for a declaration of this request. */
  default void describe(Author.Builder author) {}

  /** Returns a grant of one operation on the cluster. */
  static Grant onCluster(Operation granted) {
    return (operation, resource) -> operation == granted && resource.equals(Resource.CLUSTER);
  }
}
