package dev.funes.replication.checkpoint;

import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.replication.node.Replica;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Serves the checkpoints of replicas in the same JVM, with fault injection. */
public final class LocalCheckpoints implements RemoteCheckpoints {

  /** Intercepts each chunk, and may change it, throw or block. */
  public interface Way {
    ByteBuffer pass(NodeId from, String file, ByteBuffer bytes) throws IOException;
  }

  private static final int CHUNK_BYTES = 10_000;

  private final Function<NodeId, @Nullable Replica> nodes;
  public volatile Way way = (_, _, bytes) -> bytes;
  public final List<String> reads = new CopyOnWriteArrayList<>();
  public final List<RaftGroupId> described = new CopyOnWriteArrayList<>();

  public LocalCheckpoints(Function<NodeId, @Nullable Replica> nodes) {
    this.nodes = nodes;
  }

  private Replica node(NodeId id) throws IOException {
    Replica replica = nodes.apply(id);
    if (replica == null) {
      throw new IOException("node " + id + " is down");
    }
    return replica;
  }

  @Override
  public @Nullable CheckpointListing describe(NodeId node, RaftGroupId group) throws IOException {
    described.add(group);
    return node(node).checkpoints().newest(group);
  }

  @Override
  public void read(
      NodeId node, RaftGroupId group, long index, String name, long position, Sink sink)
      throws IOException {
    reads.add(group + " " + name + " from " + position);
    try (CheckpointReader reader = node(node).checkpoints().open(group, index, name, position)) {
      for (ByteBuffer bytes = reader.next(CHUNK_BYTES);
          bytes != null;
          bytes = reader.next(CHUNK_BYTES)) {
        sink.accept(way.pass(node, name, bytes));
      }
    }
  }
}
