package dev.funes.replication.checkpoint;

import dev.funes.concurrent.Pacer;
import dev.funes.raft.FatalHandler;
import dev.funes.replication.disk.DiskReserve;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The rate limit, connection and counters that a node's checkpoint copies share. Thread-safe. */
public final class CatchUp {

  /** The copies that have ended since the node started. A cancelled copy has failed. */
  public record Totals(long completed, long failed) {}

  private final AtomicLong completed = new AtomicLong();
  private final AtomicLong failed = new AtomicLong();
  private final Pacer pacer;
  private final FatalHandler fatal;
  private final Supplier<DiskReserve.State> disk;
  private volatile @Nullable RemoteCheckpoints remote;

  /**
   * @param fatal is called if the disk fails
   * @param disk the free disk space; a copy must fit without using the reserve
   */
  public CatchUp(long bytesPerSecond, FatalHandler fatal, Supplier<DiskReserve.State> disk) {
    this.fatal = fatal;
    this.disk = disk;
    this.pacer = new Pacer(bytesPerSecond, Duration.ofMillis(50));
  }

  /** Sets the source of other nodes' checkpoints. Copies fail until it is set. */
  public void readFrom(RemoteCheckpoints others) {
    remote = others;
  }

  public Totals totals() {
    return new Totals(completed.get(), failed.get());
  }

  void copyEnded(boolean succeeded) {
    (succeeded ? completed : failed).incrementAndGet();
  }

  RemoteCheckpoints remote() throws IOException {
    RemoteCheckpoints others = remote;
    if (others == null) {
      throw new IOException("this node is not connected to the other nodes yet");
    }
    return others;
  }

  Supplier<DiskReserve.State> disk() {
    return disk;
  }

  FatalHandler fatal() {
    return fatal;
  }

  Pacer pacer() {
    return pacer;
  }
}
