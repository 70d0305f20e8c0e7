package dev.funes.replication.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.cluster.LocalRetention;
import dev.funes.cluster.PartitionId;
import dev.funes.log.CorruptSegmentException;
import dev.funes.log.LogSettings;
import dev.funes.log.PartitionLog;
import dev.funes.log.PartitionLog.Fetch;
import dev.funes.log.PartitionTier;
import dev.funes.log.RemoteSegment;
import dev.funes.log.SegmentExport;
import dev.funes.log.SegmentInfo;
import dev.funes.record.Compression;
import dev.funes.record.RecordBatchBuilder;
import dev.funes.replication.apply.StateHarness;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.Command.Append;
import dev.funes.replication.command.Command.DropPartition;
import dev.funes.replication.command.Command.PutPartition;
import dev.funes.replication.command.Command.TrimBefore;
import dev.funes.replication.command.DataEntry;
import dev.funes.replication.command.Outcome;
import dev.funes.replication.command.Outcome.Done;
import dev.funes.replication.command.Outcome.Invalid;
import dev.funes.replication.command.TierCommand.AddRemoteSegment;
import dev.funes.replication.command.TierCommand.Offload;
import dev.funes.replication.command.TierCommand.SetNamespace;
import dev.funes.replication.tier.TierKeys;
import dev.funes.replication.tier.TierRows;
import dev.funes.store.ByteSource;
import dev.funes.store.ObjectInfo;
import dev.funes.store.ObjectStore;
import dev.funes.store.StoreSettings;
import dev.funes.store.StoredFile;
import dev.funes.store.backup.StoreOwner;
import dev.funes.time.ClusterTime;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One replica with a tiered partition, and a twin of the partition that stays local. */
class TierTest {
  private static final PartitionId ID = new PartitionId(1, 0);
  private static final PartitionId TWIN = new PartitionId(2, 0);
  private static final int TERM = 3;
  private static final int SEGMENT_BYTES = 3 << 19;
  private static final LogSettings SETTINGS = new LogSettings(SEGMENT_BYTES, 60_000, -1, -1);

  @TempDir Path directory;

  private final List<DataEntry> raftLog = new ArrayList<>();
  private final Random random = new Random(88);
  private StateHarness replica;
  private ObjectStore store;
  private RemoteReader reader;

  @BeforeEach
  void fillFourSegments() throws IOException {
    replica = new StateHarness(directory.resolve("replica"), Long.MAX_VALUE);
    store = new StoreSettings.Directory(Files.createDirectory(directory.resolve("store"))).open();
    reader = new RemoteReader(store, new RemoteCache(2 << 20, Runnable::run, System::nanoTime));
    commit(new PutPartition(ID, "tiered", SETTINGS));
    commit(new PutPartition(TWIN, "local", SETTINGS));
    commit(new SetNamespace("space"));
    while (log().segmentCount() < 4) {
      append();
    }
  }

  @AfterEach
  void close() {
    replica.abandon();
    store.close();
  }

  @Test
  void readsSearchesAndCountsEqualThoseOfALocalLog() throws IOException {
    offload(3);
    commit(new TrimBefore(ID, 7));
    commit(new TrimBefore(TWIN, 7));
    PartitionLog twin = replica.log(TWIN);

    assertThat(log().segmentCount()).isOne();
    assertThat(log().sizeBytes() + log().remoteBytes()).isEqualTo(twin.sizeBytes());
    for (long offset = 0; offset <= twin.endOffset(); offset++) {
      long at = offset;
      Fetch found = whenCached(() -> reader.fetch(log(), at, 1));
      if (twin.fetch(at, 1) instanceof Fetch.Batches expected) {
        assertThat(((Fetch.Batches) found).bytes()).isEqualTo(expected.bytes());
        assertThat(((Fetch.Batches) found).nextOffset()).isEqualTo(expected.nextOffset());
      } else {
        assertThat(found).isEqualTo(twin.fetch(at, 1));
      }
      assertThat(log().recordsBetween(at, at + 90)).isEqualTo(twin.recordsBetween(at, at + 90));
      assertThat(whenCached(() -> reader.findByTimestamp(log(), 10 * at)))
          .isEqualTo(twin.findByTimestamp(10 * at));
    }
    assertThat(whenCached(() -> reader.findMaxTimestamp(log()))).isEqualTo(twin.findMaxTimestamp());
  }

  @Test
  void nothingIsOffloadedWithoutAMatchingUpload() throws IOException {
    AddRemoteSegment first = upload(0);

    assertThat(commit(new Offload(ID, first.segment().nextOffset()))).isInstanceOf(Invalid.class);
    assertThat(commit(upload(1))).isInstanceOf(Invalid.class);
    assertThat(commit(new AddRemoteSegment(ID, TERM - 1, 0, first.segment())))
        .isInstanceOf(Invalid.class);
    assertThat(commit(new AddRemoteSegment(ID, TERM, 5, first.segment())))
        .isInstanceOf(Invalid.class);
    assertThat(commit(first)).isInstanceOf(Done.class);
    assertThat(commit(first)).isInstanceOf(Invalid.class);
    assertThat(commit(new Offload(ID, first.segment().nextOffset() + 1)))
        .isInstanceOf(Invalid.class);
    assertThat(log().segmentCount()).isEqualTo(4);
  }

  @Test
  void theLastSegmentJoinsTheTierOnlyIfNothingWasAppendedDuringItsUpload() throws IOException {
    offload(3);
    AddRemoteSegment stale = upload(0);
    append();
    assertThat(commit(stale)).isInstanceOf(Invalid.class);

    assertThat(commit(upload(0))).isInstanceOf(Done.class);
    assertThat(log().segmentCount()).isZero();
    append();

    assertThat(log().logStartOffset()).isZero();
    assertThat(log().segments().getFirst().baseOffset()).isEqualTo(log().tier().endOffset());
  }

  @Test
  void aCheckpointAndAReplayRestoreTheTier() throws IOException {
    offload(2);
    commit(new TrimBefore(ID, 5));
    replica.closeAndReopen();
    assertThat(log().logStartOffset()).isEqualTo(5);
    offload(1);
    commit(new TrimBefore(ID, log().tier().segments().get(1).baseOffset() + 1));
    PartitionTier tier = log().tier();
    Map<String, String> before = replica.fingerprint();

    replica.crash();
    for (int index = replica.resumesAt(); index < raftLog.size(); index++) {
      replica.apply(index, raftLog.get(index));
    }

    assertThat(tier.segments()).hasSize(2);
    assertThat(log().tier()).isEqualTo(tier);
    assertThat(replica.fingerprint()).isEqualTo(before);
    assertThat(tiers()).containsExactly(tier);
    commit(new DropPartition(ID));
    assertThat(tiers()).isEmpty();
  }

  @Test
  void retentionCoversTheRemoteSegments() throws IOException {
    offload(2);
    for (int bytes = SEGMENT_BYTES; bytes < 4 * SEGMENT_BYTES; bytes += 200_000) {
      assertSameRetention(new LogSettings(SEGMENT_BYTES, 60_000, -1, bytes));
    }
    for (int millis = 0; millis < 200; millis += 15) {
      assertSameRetention(new LogSettings(SEGMENT_BYTES, 60_000, millis, -1));
    }
  }

  @Test
  void aClosedSegmentWithATimeInTheFutureDoesNotStayLocal() throws IOException {
    LocalRetention hour = new LocalRetention(3_600_000, -1);
    commit(upload(0));

    assertThat(TierPlan.of(log(), hour, 0, -60_000, _ -> false).offloadOffset()).isZero();
    assertThat(TierPlan.of(log(), hour, 0, -60_000, _ -> true).offloadOffset())
        .isEqualTo(log().segments().getFirst().nextOffset());
  }

  @Test
  void thePlanUploadsClosedStableSegmentsAndOffloadsOnlyUploadedOnes() throws IOException {
    LocalRetention nothing = new LocalRetention(0, -1);
    List<SegmentInfo> segments = log().segments();
    assertThat(TierPlan.of(log(), nothing, 0, 1_000, _ -> false))
        .isEqualTo(
            new TierPlan(
                segments.getFirst(), 0, log().sizeBytes() - segments.getLast().sizeBytes()));
    for (int i = 0; i < 3; i++) {
      commit(upload(i));
    }

    assertThat(TierPlan.of(log(), nothing, 0, 1_000, _ -> false))
        .isEqualTo(new TierPlan(null, segments.getLast().baseOffset(), 0));
    assertThat(TierPlan.of(log(), nothing, 5_000, 1_000, _ -> false).offloadOffset()).isZero();
    assertThat(
            TierPlan.of(log(), new LocalRetention(-1, 2 << 20), 0, 1_000, _ -> false)
                .offloadOffset())
        .isEqualTo(segments.getFirst().nextOffset());
    commit(new Offload(ID, segments.getLast().baseOffset()));
    assertThat(TierPlan.of(log(), nothing, 0, 70_000, _ -> false).upload())
        .isEqualTo(segments.getLast());
    log().holdStableOffset(log().endOffset() - 1);
    assertThat(TierPlan.of(log(), nothing, 0, 70_000, _ -> false).upload()).isNull();
  }

  /** Adding the last segment deletes all local ones, and only an offload asks the store first. */
  @Test
  void theLastSegmentIsUploadedOnlyAfterAllOthersAreOffloaded() throws IOException {
    LocalRetention nothing = new LocalRetention(0, -1);
    List<SegmentInfo> segments = log().segments();
    for (int i = 0; i < 3; i++) {
      commit(upload(i));
    }

    for (SegmentInfo older : segments.subList(0, 3)) {
      TierPlan plan = TierPlan.of(log(), nothing, 0, 70_000, _ -> false);
      assertThat(plan.upload()).isNull();
      assertThat(plan.offloadOffset()).isEqualTo(segments.getLast().baseOffset());
      commit(new Offload(ID, older.nextOffset()));
    }

    assertThat(TierPlan.of(log(), nothing, 0, 70_000, _ -> false).upload())
        .isEqualTo(segments.getLast());
  }

  @Test
  void corruptionIsNeitherUploadedNorServed() throws IOException {
    offload(1);
    corrupt(
        directory
            .resolve("store")
            .resolve(log().tier().key(log().tier().segments().getFirst()) + StoredFile.DATA));
    assertThatThrownBy(() -> whenCached(() -> reader.fetch(log(), 0, 1)))
        .isInstanceOf(RemoteReadException.class)
        .hasMessageContaining("damaged");

    String name = "%020d.log".formatted(log().localStartOffset());
    try (Stream<Path> files = Files.walk(directory.resolve("replica"))) {
      for (Path file : files.filter(each -> each.endsWith(name)).toList()) {
        corrupt(file);
      }
    }
    assertThatThrownBy(() -> upload(0)).isInstanceOf(CorruptSegmentException.class);
  }

  @Test
  void aSegmentThatTheStoreLacksIsUploadedAgainBeforeItIsOffloaded() throws IOException {
    commit(upload(0));
    long end = log().tier().endOffset();
    StoredFile.delete(store, log().tier().key(log().tier().segmentOf(0)));

    assertThat(new SegmentUploader(store, (_, _, _) -> {}).confirm(ID, log(), end)).isTrue();

    commit(new Offload(ID, end));
    assertThat(((Fetch.Batches) whenCached(() -> reader.fetch(log(), 0, 1))).bytes())
        .isEqualTo(((Fetch.Batches) replica.log(TWIN).fetch(0, 1)).bytes());
  }

  @Test
  void aCorruptObjectIsUploadedAgainBeforeItsSegmentIsOffloaded() throws IOException {
    commit(upload(0));
    String key = log().tier().key(log().tier().segmentOf(0));
    corrupt(directory.resolve("store").resolve(key + StoredFile.DATA));

    assertThat(
            new SegmentUploader(store, (_, _, _) -> {})
                .confirm(ID, log(), log().tier().endOffset()))
        .isTrue();

    StoredFile.open(store, key).verify();
  }

  @Test
  void aSweepDeletesOnlyWhatCanNeverBeReferencedAndOnlyAfterTheDelay() throws IOException {
    offload(2);
    PartitionTier tier = log().tier();
    commit(new TrimBefore(ID, tier.segments().getFirst().nextOffset()));
    String inFlight = tier.prefix() + TierKeys.newName(1, TERM);
    List<String> kept =
        List.of(
            inFlight + ".data",
            tier.prefix() + TierKeys.newName(1, TERM + 1) + ".data",
            TierKeys.partition("space2", ID) + TierKeys.newName(1, TERM) + ".data",
            tier.prefix() + "notes.txt");
    for (String key : kept) {
      store.put(key, new byte[1]);
    }
    store.put(tier.prefix() + TierKeys.newName(1, TERM - 1) + ".data", new byte[1]);
    AtomicLong now = new AtomicLong();
    OrphanSweep sweep =
        new OrphanSweep(
            store,
            ownership("a"),
            "space",
            TERM,
            100,
            ClusterTime.of(() -> Instant.ofEpochMilli(now.get())));

    List<Integer> deleted = new ArrayList<>();
    for (long millis : new long[] {0, 99, 100}) {
      now.set(millis);
      deleted.add(sweep.runIfDue(() -> 0, () -> Set.of(inFlight), this::tiers, Set::of));
    }

    assertThat(deleted).containsExactly(0, 0, 3);
    assertThat(store.list(""))
        .extracting(ObjectInfo::key)
        .containsAll(kept)
        .contains(TierKeys.owner("space"))
        .hasSize(kept.size() + 3);
    assertThat(whenCached(() -> reader.fetch(log(), log().logStartOffset(), 1)))
        .isInstanceOf(Fetch.Batches.class);
  }

  @Test
  void aSweepLeavesTheNamespaceOfAnotherClusterAlone() throws IOException {
    offload(1);
    ownership("").claim("space");
    ownership("a").claim("space");
    List<ObjectInfo> before = store.list("");

    for (String uuid : List.of("b", "")) {
      OrphanSweep sweep =
          new OrphanSweep(
              store, ownership(uuid), "space", TERM, 0, ClusterTime.of(() -> Instant.EPOCH));
      for (int i = 0; i < 2; i++) {
        assertThatThrownBy(() -> sweep.runIfDue(() -> 0, Set::of, List::of, Set::of))
            .hasMessage("tier/space/ belongs to cluster prod (a)");
      }
    }

    assertThat(store.list("")).isEqualTo(before);
  }

  private StoreOwnership ownership(String uuid) {
    return new StoreOwnership(store, () -> new StoreOwner(uuid, "prod", List.of(), List.of()));
  }

  private void assertSameRetention(LogSettings settings) throws IOException {
    commit(new PutPartition(ID, "tiered", settings));
    commit(new PutPartition(TWIN, "local", settings));
    assertThat(log().retentionStart(200)).isEqualTo(replica.log(TWIN).retentionStart(200));
  }

  private static void corrupt(Path file) throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.write(ByteBuffer.wrap(new byte[] {1, 2, 3}), 500);
    }
  }

  private static <T> T whenCached(Supplier<T> read) {
    for (int tries = 0; ; tries++) {
      try {
        return read.get();
      } catch (NotCachedException e) {
        assertThat(tries).isLessThan(1_000);
        e.ready().join();
      }
    }
  }

  private void append() throws IOException {
    RecordBatchBuilder builder = new RecordBatchBuilder(Compression.NONE, 1 << 20);
    for (int i = random.nextInt(3); i >= 0; i--) {
      long timestamp = log().endOffset() == 0 ? 0 : 10 * log().endOffset() + random.nextInt(200);
      builder.append(timestamp, null, new byte[random.nextInt(80_000)], List.of());
    }
    ByteBuffer batch = builder.build();
    commit(new Append(ID, batch), new Append(TWIN, batch));
  }

  private void offload(int segments) throws IOException {
    for (int i = 0; i < segments; i++) {
      assertThat(commit(upload(0))).isInstanceOf(Done.class);
      assertThat(commit(new Offload(ID, log().tier().endOffset()))).isInstanceOf(Done.class);
    }
  }

  private AddRemoteSegment upload(int localSegment) throws IOException {
    SegmentInfo info = log().segments().get(localSegment);
    SegmentExport export = new SegmentExport(log(), info);
    SegmentExport.Contents contents = export.check();
    RemoteSegment segment =
        new RemoteSegment(
            info.baseOffset(),
            info.nextOffset(),
            info.sizeBytes(),
            contents.recordCount(),
            info.lastAppendMillis(),
            info.maxTimestampMillis(),
            TierKeys.newName(info.baseOffset(), TERM));
    try (FileChannel file = export.open()) {
      StoredFile.upload(
          store,
          TierKeys.partition("space", ID) + segment.name(),
          info.sizeBytes(),
          ByteSource.of(file),
          contents.index().encode());
    }
    return new AddRemoteSegment(ID, TERM, 0, segment);
  }

  /** The time of an entry is its index. */
  private Outcome commit(Command... commands) throws IOException {
    int index = raftLog.size();
    raftLog.add(new DataEntry(index, List.of(commands)));
    return replica.apply(index, raftLog.getLast()).outcomes().getFirst();
  }

  private Collection<PartitionTier> tiers() {
    return TierRows.read(replica.state.keyed().rows()).values();
  }

  private PartitionLog log() {
    return replica.log(ID);
  }
}
