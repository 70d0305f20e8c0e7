package dev.funes.broker.node;

import dev.funes.broker.PeerClient;
import dev.funes.replication.checkpoint.RemoteCheckpoints;
import dev.funes.replication.membership.ReplicaPeers;
import dev.funes.replication.scrub.ReplicaBatches;

/** How a broker and its replica reach the other nodes. */
public interface PeerNetwork extends AutoCloseable {
  /** Returns a client with connections of its own, which it opens on first use. */
  PeerClient newClient();

  /** The source of intact batches for segment repair. */
  ReplicaBatches batches();

  /** The source of checkpoints for a replica that is too far behind. */
  RemoteCheckpoints checkpoints();

  /** Carries requests about the voters of Raft groups. */
  ReplicaPeers replicas();

  @Override
  void close();
}
