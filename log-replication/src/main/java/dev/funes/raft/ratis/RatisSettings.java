package dev.funes.raft.ratis;

import dev.funes.cluster.NodeEndpoint;
import dev.funes.raft.RaftSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys.Log;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.RaftServerConfigKeys.Read;
import org.apache.ratis.server.RaftServerConfigKeys.Rpc;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/** Configures Ratis, and gives the reason for each setting. */
public final class RatisSettings {

  /**
   * The maximum size of a Raft entry, and of the entries in one request. It must hold the largest
   * record batch that is not split, 4 MiB, and the other fields of its entry.
   */
  static final int ENTRY_BYTES_MAX = 5 << 20;

  /** The maximum size of a message between nodes. */
  public static final int MESSAGE_BYTES_MAX = ENTRY_BYTES_MAX + (2 << 20);

  /** The maximum number of AppendEntries requests in flight to one follower. */
  static final int OUTSTANDING_APPENDS_MAX = 4;

  private static final int PENDING_BYTES_MAX = 64 << 20;
  private static final int PENDING_ENTRIES_MAX = 4_096;
  private static final int QUEUED_BYTES_MAX = 24 << 20;

  private RatisSettings() {}

  /**
   * Builds the Ratis properties of a node from its settings.
   *
   * @param hasPeers false when every Raft group of this node has its only replica here
   */
  public static RaftProperties properties(
      RaftSettings settings, NodeEndpoint self, boolean hasPeers) {
    RaftProperties properties = new RaftProperties();
    storage(properties, settings);
    log(properties, settings);
    elections(properties, settings, hasPeers);
    membership(properties);
    requests(properties);
    transport(properties, settings.listenHost(self), self.raftPort());
    threads(properties);
    return properties;
  }

  /** Sets the directory in which Ratis finds Raft groups, at startup and when one is added. */
  public static void storageDirectory(RaftProperties properties, Path directory) {
    RaftServerConfigKeys.setStorageDir(properties, List.of(directory.toFile()));
  }

  private static void storage(RaftProperties properties, RaftSettings settings) {
    // The default is under /tmp.
    RaftServerConfigKeys.setRemovedGroupsDir(
        properties, settings.directory().resolve("removed").toFile());
    RaftServerConfigKeys.setStorageFreeSpaceMin(
        properties, SizeInBytes.valueOf(settings.freeBytesMin()));
    // Ratis must not silently truncate a corrupt log, which would lose acknowledged entries. Only
    // RaftLogTail may truncate a torn tail, before Ratis opens the log.
    Log.setCorruptionPolicy(properties, CorruptionPolicy.EXCEPTION);
    // Funes triggers checkpoints and purges itself, as the GroupStateMachine decides.
    RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(properties, false);
    // GradualPurge purges file by file. The default gap of 1,024 entries of up to 2 MiB each could
    // retain an extra 2 GiB.
    Log.setPurgeGap(properties, 1);
    // Ratis would copy every file of a checkpoint. With this setting it only notifies the follower,
    // which fetches the files that it needs.
    Log.Appender.setInstallSnapshotEnabled(properties, false);
  }

  private static void log(RaftProperties properties, RaftSettings settings) {
    // An entry may be acknowledged only after a quorum has fsynced it, so both options that bypass
    // the synchronous fsync are off.
    Log.setUnsafeFlushEnabled(properties, false);
    Log.setAsyncFlushEnabled(properties, false);
    // Ratis would log each commit index as an extra entry, which doubles the entries and fsyncs at
    // low load. AppliedMark serves that purpose.
    Log.setLogMetadataEnabled(properties, false);
    // This option costs followers a third of their throughput.
    Log.setAppendEntriesComposeEnabled(properties, false);
    // Large batches are written only to their segments (DataBesideLog). They must stay out of the
    // Raft log cache, because the log's file sizes do not account for them. Ratis waits for the
    // write.
    Log.StateMachineData.setCachingEnabled(properties, true);
    Log.StateMachineData.setSync(properties, true);
    // Lets one fsync cover all queued entries, even if there are many small ones.
    Log.setForceSyncNum(properties, 1_024);
    // AppliedEntries evicts the entries that all followers have. Other entries stay on the heap
    // until their file is evicted, which Ratis considers only when it closes a file. Each group can
    // therefore hold its open file and the previous one. Small files and a cache of zero closed
    // files bound that memory; the leader rereads files for a lagging follower.
    Log.setSegmentSizeMax(properties, SizeInBytes.valueOf(settings.segmentBytes()));
    Log.setSegmentCacheNumMax(properties, 0);
    Log.setSegmentCacheSizeMax(properties, SizeInBytes.valueOf(2L * settings.segmentBytes()));
    // One direct buffer per Raft group. Ratis requires the largest entry plus 8 bytes. The patched
    // BufferedWriteChannel (ADR 1) also needs block alignment, and keeps the last partial block.
    Log.setWriteBufferSize(properties, SizeInBytes.valueOf(ENTRY_BYTES_MAX + (64L << 10)));
    Log.Appender.setBufferByteLimit(properties, SizeInBytes.valueOf(ENTRY_BYTES_MAX));
    // Commands are batched before they reach Ratis, so a wait between sends only adds latency.
    Log.Appender.setWaitTimeMin(properties, TimeDuration.ZERO);
    // Retry an unreachable node twice a second, indefinitely. The default backs off for up to 7.5
    // s, during which a recovered node could not help to commit.
    Log.Appender.setRetryPolicy(properties, "1ms,10, 500ms," + Integer.MAX_VALUE);
    // A full queue blocks its caller, which holds the group's lock. It never fills on a leader,
    // because EntryBatcher keeps few entries in flight. On a follower that catches up, it bounds
    // each group's memory when the network is faster than the disk.
    Log.setQueueByteLimit(properties, SizeInBytes.valueOf(QUEUED_BYTES_MAX));
    Log.setQueueElementLimit(properties, 2 * PENDING_ENTRIES_MAX);
  }

  private static void elections(
      RaftProperties properties, RaftSettings settings, boolean hasPeers) {
    // With the defaults of 150 to 300 ms, a slow fsync or a GC pause would trigger an election.
    Rpc.setTimeoutMin(properties, millis(settings.electionMillisMin()));
    Rpc.setTimeoutMax(properties, millis(settings.electionMillisMax()));
    // A new group has no leader to wait for, so the first election can start early, and immediately
    // if there are no other voters.
    Rpc.setFirstElectionTimeoutMin(
        properties, millis(hasPeers ? settings.electionMillisMin() / 5 : 1));
    Rpc.setFirstElectionTimeoutMax(
        properties, millis(hasPeers ? settings.electionMillisMax() / 4 : 2));
    // Each append holds a timer for this long. A short timeout would resend megabytes of entries.
    Rpc.setRequestTimeout(properties, millis(10_000));
    // After a long JVM pause, Ratis would close its server. A paused node is as outdated as one
    // that was cut off, and recovers in the same way.
    RaftServerConfigKeys.setCloseThreshold(properties, TimeDuration.valueOf(36_500, TimeUnit.DAYS));
  }

  private static void membership(RaftProperties properties) {
    // A new voter counts towards the quorum immediately, so it must be almost caught up. The
    // default gap of 1,000 entries of up to 2 MiB each could stall commits for seconds.
    RaftServerConfigKeys.setStagingCatchupGap(properties, 64);
    // Adding a voter is aborted if it does not respond for this long. The wait blocks all other
    // membership changes, but a node that installs a checkpoint responds slowly.
    RaftServerConfigKeys.setStagingTimeout(properties, millis(15_000));
  }

  private static void requests(RaftProperties properties) {
    // Ratis rejects commands above these limits. EntryBatcher stays far below them.
    RaftServerConfigKeys.Write.setByteLimit(properties, SizeInBytes.valueOf(PENDING_BYTES_MAX));
    RaftServerConfigKeys.Write.setElementLimit(properties, PENDING_ENTRIES_MAX);
    // The replicated state detects duplicates by producer id and sequence. The retry cache would
    // keep every response for a minute on every replica, and does not survive a restart.
    RaftServerConfigKeys.RetryCache.setExpiryTime(properties, TimeDuration.ZERO);
    // A read barrier confirms leadership with a majority. A lease would depend on clocks.
    Read.setOption(properties, Read.Option.LINEARIZABLE);
    Read.setLeaderLeaseEnabled(properties, false);
    Read.setTimeout(properties, millis(10_000));
  }

  private static void transport(RaftProperties properties, String host, int port) {
    RaftConfigKeys.Rpc.setType(properties, new RaftRpc());
    // Without TLS the port accepts commands from anyone, so it listens on one address only.
    GrpcConfigKeys.Server.setHost(properties, host);
    GrpcConfigKeys.Server.setPort(properties, port);
    // Ratis requires at least the maximum size of a request's entries plus 1 MiB.
    GrpcConfigKeys.setMessageSizeMax(properties, SizeInBytes.valueOf(MESSAGE_BYTES_MAX));
    // With the default of 1 MiB, the sender of a large entry repeatedly sleeps and polls.
    GrpcConfigKeys.setFlowControlWindow(properties, SizeInBytes.valueOf(8L << 20));
    // Heartbeats must not queue behind megabytes of entries, or a busy leader would seem dead.
    GrpcConfigKeys.Server.setHeartbeatChannel(properties, true);
    // While a follower catches up, every request has the maximum size and uses heap on both nodes.
    GrpcConfigKeys.Server.setLeaderOutstandingAppendsMax(properties, OUTSTANDING_APPENDS_MAX);
    // In Ratis, a "cached" pool with a size limit never grows beyond one thread.
    GrpcConfigKeys.Server.setAsyncRequestThreadPoolCached(properties, false);
    GrpcConfigKeys.Server.setAsyncRequestThreadPoolSize(properties, 4);
  }

  private static void threads(RaftProperties properties) {
    // One pool per Raft group; see above for "cached". A follower sends its responses from it one
    // at a time, so more threads would only mean waking a colder thread each time. The second
    // thread is for a leader that blocks in the pool during a leadership transfer.
    RaftServerConfigKeys.ThreadPool.setServerCached(properties, false);
    RaftServerConfigKeys.ThreadPool.setServerSize(properties, 2);
    // This pool stays empty, because commands are submitted on the caller's thread.
    RaftServerConfigKeys.ThreadPool.setClientCached(properties, true);
    RaftServerConfigKeys.ThreadPool.setClientSize(properties, 0);
  }

  private static TimeDuration millis(long millis) {
    return TimeDuration.valueOf(millis, TimeUnit.MILLISECONDS);
  }
}
