package dev.funes.raft;

import dev.funes.cluster.NodeId;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** What this node knows about its network paths to the other nodes. Thread-safe. */
public interface PeerPaths {

  /** Returns the broken paths, and the working ones to the nodes that are checked first. */
  List<PeerPath> known();

  /** Returns the nodes to which a path is broken. */
  Set<NodeId> unreached();

  /**
   * Checks the paths that were not checked just now. Completes within two seconds, when a newly
   * broken path would be {@link #known}. Never fails.
   */
  CompletableFuture<Void> refresh();

  /** Reports that a periodic call to a node's {@code port} is late or has failed. */
  void callFailed(NodeId node);

  /**
   * Reports a response to such a call.
   *
   * @param unreached that node's {@link #unreached}
   */
  void callSucceeded(NodeId node, Set<NodeId> unreached);

  /**
   * Returns true if a node that does not respond to calls still serves clients, according to
   * another of its ports or to another node.
   */
  boolean servesClients(NodeId node);
}
