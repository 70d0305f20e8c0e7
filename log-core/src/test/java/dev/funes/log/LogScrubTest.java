package dev.funes.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.funes.io.Pace;
import dev.funes.log.PartitionLog.Fetch;
import dev.funes.record.RecordBatch;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Corrupts the files of one of two replicas while its log is open. */
class LogScrubTest {
  private static final LogSettings SETTINGS =
      new LogSettings(1 << 20, 1_000, LogSettings.UNLIMITED, LogSettings.UNLIMITED);
  private static final int SEGMENTS = 4;
  private static final int BATCHES = 40;
  private static final BatchSource NO_REPLICA =
      (offset, generation) -> {
        throw new IOException("there is no other replica");
      };

  @TempDir Path parent;

  private PartitionLog log;
  private PartitionLog peer;
  private LogScrub scrub;
  private long nowMillis;

  @BeforeEach
  void write() throws IOException {
    // A check age of 0 verifies every read, even of batches that were just written.
    log = open("log");
    peer = open("peer");
    scrub = new LogScrub(log);
    for (int segment = 0; segment < SEGMENTS; segment++) {
      for (int i = 0; i < BATCHES; i++) {
        append(log);
        append(peer);
      }
      nowMillis += SETTINGS.segmentMillis();
    }
    nowMillis -= SETTINGS.segmentMillis();
    assertThat(log.segmentCount()).isEqualTo(SEGMENTS);
  }

  @AfterEach
  void close() {
    log.close();
    peer.close();
  }

  private PartitionLog open(String name) throws IOException {
    return PartitionLog.restore(
        parent.resolve(name),
        SETTINGS,
        PartitionCheckpoint.EMPTY,
        new OpenFiles(OpenFiles.FILES_MIN, 0));
  }

  /** Some batches are of one record, some of two; the leader changes now and then. */
  private void append(PartitionLog to) throws IOException {
    long end = to.endOffset();
    ByteBuffer batch =
        end % 3 == 0
            ? Batches.of(end, "one " + end, "two " + "x".repeat((int) (end % 700)))
            : Batches.of(end, "alone " + "y".repeat((int) (end * 31 % 2_000)));
    to.append(batch, (int) (end / 50), nowMillis);
  }

  private ByteBuffer fromPeer(long offset, long generation) {
    return ((Fetch.Batches) peer.fetch(offset, 1 << 16)).bytes();
  }

  @Test
  void listsTheSegmentsThatExistedAtStartup() throws IOException {
    assertThat(scrub.initialSegments()).isEmpty();

    PartitionCheckpoint checkpoint = log.checkpoint();
    List<Long> found = scrub.segments();
    log.close();
    log = PartitionLog.restore(parent.resolve("log"), SETTINGS, checkpoint);
    nowMillis += SETTINGS.segmentMillis();
    append(log);

    assertThat(new LogScrub(log).initialSegments()).isEqualTo(found);
    assertThat(new LogScrub(log).segments()).hasSize(found.size() + 1);
  }

  @Test
  void detectsAndRepairsEveryKindOfCorruptionWithoutServingIt() throws Exception {
    long seed = Long.getLong("funes.seed", System.nanoTime());
    System.out.println("funes.seed=" + seed);
    SplittableRandom random = new SplittableRandom(seed);
    for (int round = 0; round < 150; round++) {
      List<Long> bases = scrub.segments();
      long base = bases.get(random.nextInt(bases.size()));
      Path file = SegmentFiles.log(parent.resolve("log"), base);
      String corruptFile = corruptFile(file, scrub.bytes(base), random);
      String what =
          "seed " + seed + " round " + round + ": " + corruptFile + " of " + file.getFileName();

      assertReadsAreCorrectOrReportCorruption(what);
      SegmentFinding found = scrub.check(base, random.nextBoolean(), Pace.UNLIMITED);
      assertThat(found).as(what).isInstanceOf(SegmentFinding.Corrupt.class);
      assertThat(repair(base, NO_REPLICA)).as(what).isInstanceOf(SegmentRepair.Failed.class);
      assertThat(scrub.check(base, false, Pace.UNLIMITED))
          .as("it says so again: " + what)
          .isInstanceOf(SegmentFinding.Corrupt.class);

      assertThat(repair(base, this::fromPeer)).as(what).isInstanceOf(SegmentRepair.Done.class);
      assertThat(scrub.check(base, random.nextBoolean(), Pace.UNLIMITED))
          .as(what)
          .isInstanceOf(SegmentFinding.Intact.class);
      assertThat(log.digest()).as(what).isEqualTo(peer.digest());
      append(log);
      append(peer);
    }
    PartitionCheckpoint checkpoint = log.checkpoint();
    assertThat(checkpoint).isEqualTo(peer.checkpoint());
    log.close();
    log =
        PartitionLog.restore(
            parent.resolve("log"),
            SETTINGS,
            checkpoint,
            RestoreVerification.EVERYTHING,
            BatchWriter.TO_CHANNEL,
            new OpenFiles(OpenFiles.FILES_MIN));
    assertThat(log.digest()).isEqualTo(peer.digest());
  }

  private SegmentRepair repair(long base, BatchSource source) throws Exception {
    Path work = parent.resolve("work");
    SegmentRepair outcome = scrub.repair(base, source, work, Pace.UNLIMITED);
    assertThat(work).doesNotExist();
    return outcome;
  }

  /** Randomly corrupts the first {@code bytes} of a file. */
  private static String corruptFile(Path file, long bytes, SplittableRandom random)
      throws IOException {
    int kind = random.nextInt(5);
    if (kind == 0) {
      Files.delete(file);
      return "deletion";
    }
    try (RandomAccessFile access = new RandomAccessFile(file.toFile(), "rw")) {
      long at = random.nextLong(bytes);
      switch (kind) {
        case 1 -> access.setLength(at);
        case 2 -> {
          access.seek(at);
          access.write(new byte[(int) Math.min(4096, bytes - at)]);
          access.seek(at);
          access.write(0xee); // Zeroing a byte that is already 0 would not corrupt it.
        }
        case 3 -> {
          byte[] noise = new byte[1 + random.nextInt(600)];
          random.nextBytes(noise);
          access.seek(Math.max(0, at - noise.length));
          access.write(noise, 0, (int) Math.min(noise.length, bytes));
        }
        default -> {
          access.seek(at);
          int was = access.read();
          access.seek(at);
          access.write(was ^ 1 << random.nextInt(Byte.SIZE));
        }
      }
      return List.of("", "cut", "zeros", "noise", "flip").get(kind) + " at " + at;
    }
  }

  private void assertReadsAreCorrectOrReportCorruption(String what) {
    long offset = 0;
    int corrupt = 0;
    while (offset < log.endOffset()) {
      switch (log.fetch(offset, 3_000)) {
        case Fetch.Batches(long first, ByteBuffer bytes, long next, var _) -> {
          Fetch.Batches right = (Fetch.Batches) peer.fetch(offset, 3_000);
          assertThat(first).as(what).isEqualTo(right.firstOffset());
          int size = Math.min(bytes.remaining(), right.bytes().remaining());
          assertThat(bytes.slice(0, size)).as(what).isEqualTo(right.bytes().slice(0, size));
          offset = next;
        }
        case Fetch.Corrupt(BatchCorruption corruption) -> {
          assertThat(corruption.offset()).as(what).isLessThanOrEqualTo(offset);
          corrupt++;
          offset = peer.fetch(offset, 1) instanceof Fetch.Batches one ? one.nextOffset() : -1;
        }
        default -> throw new AssertionError("expected something at " + offset + ", " + what);
      }
    }
    assertThat(corrupt).as(what).isPositive();
  }

  @Test
  void skipsVerificationUntilTheCheckMarkExpires() throws Exception {
    try (PartitionLog trusting =
        PartitionLog.restore(
            parent.resolve("trusting"),
            SETTINGS,
            PartitionCheckpoint.EMPTY,
            new OpenFiles(OpenFiles.FILES_MIN, CheckMarks.AGE_MILLIS_MAX - 60_000))) {
      trusting.append(Batches.of(1, "alpha"), 1, 0);
      Path file = SegmentFiles.log(parent.resolve("trusting"), 0);
      flip(file, 65);
      assertThat(trusting.fetch(0, 1)).isInstanceOf(Fetch.Batches.class);
      trusting.view().segments().getFirst().marks().clear();
      assertThat(trusting.fetch(0, 1)).isInstanceOf(Fetch.Corrupt.class);
      flip(file, 65);
      assertThat(trusting.fetch(0, 1)).isInstanceOf(Fetch.Batches.class);
      flip(file, 65);
      assertThat(trusting.fetch(0, 1)).as("checked a moment ago").isInstanceOf(Fetch.Batches.class);
    }
  }

  @Test
  void aTimestampLookupFailsOnACorruptBatch() throws Exception {
    flip(SegmentFiles.log(parent.resolve("log"), 0), 65);
    assertThat(catchThrowable(() -> log.findByTimestamp(0)))
        .isInstanceOf(CorruptSegmentException.class)
        .hasMessageContaining("offset");
    assertThat(log.findByTimestamp(scrub.segments().get(2))).isNotNull();
  }

  @Test
  void rebuildsACorruptIndex() throws Exception {
    long base = scrub.segments().get(1);
    Path index = SegmentFiles.indexOf(SegmentFiles.log(parent.resolve("log"), base));
    byte[] right = Files.readAllBytes(index);
    List<Runnable> corruptions =
        List.of(
            () -> unchecked(() -> flip(index, 5)),
            () -> unchecked(() -> Files.delete(index)),
            () -> unchecked(() -> FileCorruption.truncate(index, 20)));
    for (Runnable corruptFile : corruptions) {
      corruptFile.run();
      assertThat(scrub.check(base, true, Pace.UNLIMITED))
          .isInstanceOfSatisfying(
              SegmentFinding.Intact.class, intact -> assertThat(intact.indexRebuilt()).isTrue());
      assertThat(Files.readAllBytes(index)).isEqualTo(right);
      assertReadsAreRight();
    }
  }

  private void assertReadsAreRight() {
    for (long offset = 0; offset < log.endOffset(); ) {
      Fetch.Batches here = (Fetch.Batches) log.fetch(offset, 1 << 14);
      assertThat(here.bytes()).isEqualTo(((Fetch.Batches) peer.fetch(offset, 1 << 14)).bytes());
      offset = here.nextOffset();
    }
  }

  @Test
  void repairsTheSegmentThatIsAppendedToAndReadMeanwhile() throws Exception {
    AtomicBoolean done = new AtomicBoolean();
    CompletableFuture<Void> appends =
        CompletableFuture.runAsync(() -> {
          while (!done.get()) {
            unchecked(() -> {
              append(peer);
              append(log);
            });
          }
        });
    for (int round = 0; round < 20; round++) {
      long base = scrub.segments().getLast();
      Path file = SegmentFiles.log(parent.resolve("log"), base);
      if (round % 4 == 3) {
        Files.delete(file);
      } else {
        flip(file, 100 + round);
      }
      SegmentRepair outcome = repair(base, this::fromPeer);
      if (outcome instanceof SegmentRepair.Failed) { // It was sealed at that very moment.
        outcome = repair(base, this::fromPeer);
      }
      assertThat(outcome).isInstanceOf(SegmentRepair.Done.class);
      assertThat(log.fetch(log.endOffset() - 1, 1)).isInstanceOf(Fetch.Batches.class);
    }
    done.set(true);
    appends.join();
    for (long base : scrub.segments()) {
      assertThat(scrub.check(base, true, Pace.UNLIMITED)).isInstanceOf(SegmentFinding.Intact.class);
    }
    assertThat(log.digest()).isEqualTo(peer.digest());
    log.force();
  }

  @Test
  void asksOtherReplicasOnceForManyBatches() throws Exception {
    long base = scrub.segments().getFirst();
    Path file = SegmentFiles.log(parent.resolve("log"), base);
    ByteBuffer all = fromPeer(base, 0);
    int position = 0;
    int corrupt = 0;
    for (RecordBatch batch : RecordBatch.split(all)) {
      if (corrupt == 0 || position % 2 == 0) {
        flip(file, position + RecordBatch.HEADER_BYTES);
        corrupt++;
      }
      position += batch.sizeBytes();
    }
    int[] requests = new int[1];
    BatchSource counted =
        (offset, generation) -> {
          requests[0]++;
          return fromPeer(offset, generation);
        };

    assertThat(repair(base, counted)).isEqualTo(new SegmentRepair.Done(corrupt, position));

    assertThat(corrupt).isGreaterThan(1);
    assertThat(requests[0]).isEqualTo(1);
    assertThat(log.digest()).isEqualTo(peer.digest());
  }

  @Test
  void reportsASegmentThatIsTrimmedDuringRepairAsGone() throws Exception {
    long first = scrub.segments().getFirst();
    Path file = SegmentFiles.log(parent.resolve("log"), first);
    flip(file, 100);
    BatchSource trims =
        (offset, generation) -> {
          log.trimBefore(scrub.segments().get(1));
          log.deleteRetired(log.checkpoint());
          return fromPeer(offset, generation);
        };
    assertThat(repair(first, trims)).isEqualTo(new SegmentRepair.Gone());
    assertThat(file).doesNotExist();
    assertThat(scrub.check(first, true, Pace.UNLIMITED)).isEqualTo(new SegmentFinding.Gone());
  }

  @Test
  void rejectsFetchedBatchesWithAnotherLeaderEpoch() throws Exception {
    long base = scrub.segments().getFirst();
    Path file = SegmentFiles.log(parent.resolve("log"), base);
    flip(file, 100);
    byte[] corrupt = Files.readAllBytes(file);
    BatchSource otherEpoch =
        (offset, generation) -> {
          ByteBuffer copy = ByteBuffer.allocate(1 << 16).put(fromPeer(offset, generation)).flip();
          return copy.putInt(12, 77);
        };
    assertThat(repair(base, otherEpoch))
        .isInstanceOfSatisfying(
            SegmentRepair.Failed.class, failed -> assertThat(failed.why()).contains("epoch"));
    assertThat(Files.readAllBytes(file)).isEqualTo(corrupt);
  }

  private static void flip(Path file, int at) throws IOException {
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      ByteBuffer one = ByteBuffer.allocate(1);
      channel.read(one, at);
      channel.write(ByteBuffer.wrap(new byte[] {(byte) (one.get(0) ^ 0x10)}), at);
    }
  }

  private interface Io {
    void run() throws IOException;
  }

  private static void unchecked(Io io) {
    try {
      io.run();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
