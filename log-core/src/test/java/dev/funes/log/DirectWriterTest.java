package dev.funes.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.funes.io.Pace;
import dev.funes.io.WriteBuffer;
import dev.funes.log.PartitionLog.Fetch;
import dev.funes.record.RecordBatch;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests batches that are written to their segment before they are committed. */
class DirectWriterTest {
  private static final LogSettings SETTINGS =
      new LogSettings(1 << 20, 1000, LogSettings.UNLIMITED, LogSettings.UNLIMITED);
  private static final int EPOCH = 3;
  private static final int MIB = 1 << 20;

  @TempDir Path parent;

  private final DirectWriter writer = new DirectWriter();
  private Path directory;
  private PartitionLog log;

  @BeforeEach
  void open() throws IOException {
    directory = parent.resolve("log");
    log = PartitionLog.create(directory, SETTINGS);
    log.append(Batches.of(1, "first"), EPOCH, 0);
  }

  @AfterEach
  void close() throws IOException {
    writer.close();
    log.close();
  }

  /** A batch that is written but not yet appended. */
  private record Written(AppendPlace place, RecordBatch batch) {}

  private Written write(String value) throws IOException {
    ByteBuffer batch = Batches.of(2, value);
    AppendPlace place = Objects.requireNonNull(log.endPlace());
    ByteBuffer stamped = Batches.stamped(batch, log.endOffset(), EPOCH);
    writer.write(directory, place, List.of(stamped));
    writer.force();
    return new Written(place, RecordBatch.at(stamped, 0));
  }

  private boolean append(Written written, boolean isVerified) throws IOException {
    RecordBatch header = RecordBatch.headerAt(written.batch.bytes(), 0);
    return log.appendWritten(written.place, header, 0, isVerified);
  }

  @Test
  void isInvisibleUntilAppendedAndThenEqualsANormalAppend() throws IOException {
    Written second = write("second");
    assertThat(log.fetch(1, MIB)).isEqualTo(new Fetch.AtEnd(1));

    assertThat(append(second, true)).isTrue();
    log.append(Batches.of(3, "third"), EPOCH, 0);

    try (PartitionLog other = PartitionLog.create(parent.resolve("other"), SETTINGS)) {
      other.append(Batches.of(1, "first"), EPOCH, 0);
      other.append(Batches.of(2, "second"), EPOCH, 0);
      other.append(Batches.of(3, "third"), EPOCH, 0);
      assertThat(log.digest()).isEqualTo(other.digest());
      assertThat(log.checkpoint()).isEqualTo(other.checkpoint());
    }
  }

  @Test
  void anUncachedWriteLeavesThePageCache() throws IOException {
    assumeTrue(Set.of("ext4", "xfs").contains(Files.getFileStore(parent).type()), "needs a disk");
    ByteBuffer bytes = ByteBuffer.allocate(4 * MIB).put(MIB, (byte) 7);

    writer.write(directory, new AppendPlace(1, 0), List.of(bytes));
    writer.writeUncached(directory, new AppendPlace(1, 4 * MIB), List.of(bytes));
    writer.force();

    try (Arena arena = Arena.ofConfined();
        FileChannel file = FileChannel.open(SegmentFiles.log(directory, 1))) {
      MemorySegment second = file.map(FileChannel.MapMode.READ_ONLY, 4 * MIB, 4 * MIB, arena);
      assertThat(second.isLoaded()).isFalse();
      assertThat(second.asByteBuffer()).isEqualTo(bytes);
    }
  }

  @Test
  void aMappingSeesTheLatestCachedOrUncachedWrite() throws IOException {
    long seed = Long.getLong("funes.seed", System.nanoTime());
    Random random = new Random(seed);
    byte[] expected = new byte[6 * MIB];
    writer.write(directory, new AppendPlace(1, 0), List.of(ByteBuffer.wrap(expected)));

    try (Arena arena = Arena.ofConfined();
        FileChannel file = FileChannel.open(SegmentFiles.log(directory, 1))) {
      MemorySegment mapped = file.map(FileChannel.MapMode.READ_ONLY, 0, expected.length, arena);
      for (int step = 0; step < 60; step++) {
        int position = nearABlock(random, 3 * MIB);
        byte[] bytes = new byte[nearABlock(random, random.nextBoolean() ? 3 * MIB : 9000)];
        random.nextBytes(bytes);
        int cut = random.nextInt(bytes.length + 1);
        List<ByteBuffer> chunks =
            List.of(
                ByteBuffer.wrap(bytes, 0, cut), ByteBuffer.wrap(bytes, cut, bytes.length - cut));
        if (random.nextInt(3) == 0) {
          writer.write(directory, new AppendPlace(1, position), chunks);
        } else {
          writer.writeUncached(directory, new AppendPlace(1, position), chunks);
        }
        if (random.nextBoolean()) {
          writer.force();
        }
        System.arraycopy(bytes, 0, expected, position, bytes.length);

        assertThat(mapped.mismatch(MemorySegment.ofArray(expected)))
            .as("first wrong byte after step %d of -Dfunes.seed=%d", step, seed)
            .isEqualTo(-1);
      }
    }
  }

  /** Mostly at the edge of a block, or a byte away from it. */
  private static int nearABlock(Random random, int bound) {
    int any = random.nextInt(bound);
    return random.nextInt(4) == 0 ? any : Math.max(0, any / 4096 * 4096 + random.nextInt(-1, 2));
  }

  @Test
  void neverEntersThePageCacheWhereThereAreHugePages() throws IOException {
    assumeTrue(Set.of("ext4", "xfs").contains(Files.getFileStore(parent).type()), "needs a disk");
    assumeTrue(new WriteBuffer().isHugePage(), "needs huge pages");
    ByteBuffer bytes = ByteBuffer.allocate(3 * MIB).put(0, (byte) 7).put(3 * MIB - 1, (byte) 9);

    writer.writeUncached(directory, new AppendPlace(1, 100), List.of(bytes));

    try (Arena arena = Arena.ofConfined();
        FileChannel file = FileChannel.open(SegmentFiles.log(directory, 1))) {
      assertThat(file.size()).isEqualTo(100 + 3 * MIB);
      MemorySegment written = file.map(FileChannel.MapMode.READ_ONLY, 100, 3 * MIB, arena);
      assertThat(written.asSlice(MIB, MIB).isLoaded()).isFalse();
      assertThat(written.asByteBuffer()).isEqualTo(bytes);
    }
  }

  @Test
  void isAppendedOnlyAtTheEndOfTheLog() throws IOException {
    Written second = write("second");
    ContentDigest before = log.digest();

    assertThat(append(new Written(second.place.plus(1), second.batch), true)).isFalse();
    assertThat(append(new Written(new AppendPlace(9, 0), second.batch), true)).isFalse();
    assertThat(log.digest()).isEqualTo(before);
    assertThat(append(second, true)).isTrue();
  }

  @Test
  void anAbandonedSegmentIsDeletedWhenItsOffsetsAreTrimmed() throws IOException {
    for (long offset : new long[] {1, 3}) {
      writer.write(
          directory,
          new AppendPlace(offset, 0),
          List.of(Batches.stamped(Batches.of(2, "x"), offset, EPOCH)));
    }
    log.append(Batches.of(2, "second"), EPOCH, 0);
    log.append(Batches.of(3, "third"), EPOCH, SETTINGS.segmentMillis());

    log.trimBefore(2);
    log.deleteRetired(log.checkpoint());

    assertThat(SegmentFiles.logs(directory)).map(SegmentFiles::baseOffset).containsExactly(2L, 3L);
  }

  @Test
  void beginsASegment() throws IOException {
    ByteBuffer stamped = Batches.stamped(Batches.of(2, "second"), 1, EPOCH);
    AppendPlace place = new AppendPlace(1, 0);
    writer.write(directory, place, List.of(stamped));
    writer.force();

    assertThat(append(new Written(place, RecordBatch.at(stamped, 0)), true)).isTrue();

    assertThat(log.segmentCount()).isEqualTo(2);
    assertThat(((Fetch.Batches) log.fetch(1, MIB)).bytes()).isEqualTo(stamped);
    assertThat(((Fetch.Batches) log.fetch(0, MIB)).nextOffset()).isEqualTo(1);
  }

  @Test
  void isReadableBeyondTheSegmentSizeLimit() throws IOException {
    for (int offset = 1; offset <= 8; offset++) {
      Written next = write("x".repeat(MIB / 3));
      assertThat(append(next, true)).isTrue();

      assertThat(((Fetch.Batches) log.fetch(offset, MIB)).bytes()).isEqualTo(next.batch.bytes());
    }
  }

  @Test
  void canBeReadBackAfterTheEndOfASealedSegment() throws IOException {
    Written second = write("second");
    log.append(Batches.of(2, "another"), EPOCH, SETTINGS.segmentMillis());
    PartitionCheckpoint checkpoint = log.checkpoint();
    log.close();

    assertThat(DirectWriter.read(directory, second.place, second.batch, buffer(second))).isTrue();
    log = PartitionLog.restore(directory, SETTINGS, checkpoint);
    assertThat(DirectWriter.read(directory, second.place, second.batch, buffer(second))).isTrue();
  }

  @Test
  void doesNotFitWhenTheSegmentMustRoll() throws IOException {
    AppendPlace end = Objects.requireNonNull(log.endPlace());
    assertThat(log.fits(end, 100, 1, 0)).isTrue();
    assertThat(log.fits(end.plus(MIB - 150), 100, 1, 0)).as("behind others").isFalse();
    assertThat(log.fits(end, MIB, 1, 0)).as("too large").isFalse();
    assertThat(log.fits(end, 100, 1, SETTINGS.segmentMillis())).as("too old").isFalse();
    log.append(Batches.of(2, "a new segment"), EPOCH, SETTINGS.segmentMillis());
    assertThat(log.fits(end, 100, 1, 0)).as("another segment").isFalse();
    log.trimBefore(2);
    assertThat(log.endPlace()).as("nothing there").isNull();
  }

  @Test
  void knowsWhichPlacesAreTaken() throws IOException {
    AppendPlace first = new AppendPlace(0, 0);
    AppendPlace end = Objects.requireNonNull(log.endPlace());
    assertThat(log.isTaken(first)).isTrue();
    assertThat(log.isTaken(end)).isFalse();
    assertThat(log.isTaken(new AppendPlace(7, 0))).isFalse();
    log.append(Batches.of(2, "a new segment"), EPOCH, SETTINGS.segmentMillis());
    assertThat(log.isTaken(first)).isTrue();
    assertThat(log.isTaken(end)).as("behind the end of its segment").isFalse();
    assertThat(log.isTaken(new AppendPlace(1, 0))).isTrue();
  }

  @Test
  void survivesARestartBeforeItIsAppended() throws IOException {
    PartitionCheckpoint checkpoint = log.checkpoint();
    log.force();
    Written second = write("second");
    assertThat(append(second, true)).isTrue();
    log.append(Batches.of(2, "a new segment"), EPOCH, SETTINGS.segmentMillis());
    Written third = write("third");
    assertThat(third.place.segment()).isEqualTo(2);
    log.close();

    log = PartitionLog.restore(directory, SETTINGS, checkpoint);
    assertThat(log.endOffset()).isEqualTo(1);
    assertThat(append(second, false)).isTrue();
    log.append(Batches.of(2, "a new segment"), EPOCH, SETTINGS.segmentMillis());
    assertThat(append(third, false)).isTrue();

    assertThat(((Fetch.Batches) log.fetch(1, MIB)).bytes()).isEqualTo(second.batch.bytes());
    assertThat(((Fetch.Batches) log.fetch(3, MIB)).bytes()).isEqualTo(third.batch.bytes());
  }

  @Test
  void canBeWrittenBeforeItsPartitionExists() throws IOException {
    Path early = parent.resolve("early");
    ByteBuffer stamped = Batches.stamped(Batches.of(2, "second"), 1, EPOCH);
    ByteBuffer first = Batches.of(1, "first");
    writer.write(early, new AppendPlace(0, first.remaining()), List.of(stamped));
    writer.force();

    try (PartitionLog late = PartitionLog.create(early, SETTINGS)) {
      late.append(first, EPOCH, 0);
      RecordBatch header = RecordBatch.headerAt(stamped, 0);
      AppendPlace place = new AppendPlace(0, first.remaining());
      assertThat(late.appendWritten(place, header, 0, true)).isTrue();
      assertThat(((Fetch.Batches) late.fetch(1, MIB)).bytes()).isEqualTo(stamped);
    }
  }

  @Test
  void isCheckedBeforeItIsReadWhenAnotherProcessWroteIt() throws IOException {
    PartitionCheckpoint checkpoint = log.checkpoint();
    Written second = write("second");
    log.close();
    log = PartitionLog.restore(directory, SETTINGS, checkpoint);
    flip(second.place.position() + second.batch.sizeBytes() - 1);

    assertThat(append(second, false)).isTrue();

    assertThat(log.fetch(1, MIB)).isInstanceOf(Fetch.Corrupt.class);
  }

  @Test
  void staysWhenTheSegmentIsRepaired() throws Exception {
    PartitionLog peer = PartitionLog.create(parent.resolve("peer"), SETTINGS);
    peer.append(Batches.of(1, "first"), EPOCH, 0);
    Written second = write("second");
    flip(30);

    SegmentRepair repair =
        new LogScrub(log)
            .repair(
                0,
                (offset, _) -> ((Fetch.Batches) peer.fetch(offset, MIB)).bytes(),
                parent.resolve("work"),
                Pace.UNLIMITED);

    assertThat(repair).isInstanceOf(SegmentRepair.Done.class);
    assertThat(append(second, true)).isTrue();
    assertThat(((Fetch.Batches) log.fetch(1, MIB)).bytes()).isEqualTo(second.batch.bytes());
    peer.close();
  }

  @Test
  void isReadBackOnlyAsItWasWritten() throws IOException {
    Written second = write("second");
    ByteBuffer into = buffer(second);
    assertThat(DirectWriter.read(directory, second.place, second.batch, into)).isTrue();
    assertThat(into.flip()).isEqualTo(second.batch.bytes());

    assertThat(DirectWriter.read(directory, new AppendPlace(9, 0), second.batch, buffer(second)))
        .as("no such segment")
        .isFalse();
    assertThat(DirectWriter.read(directory, second.place.plus(9), second.batch, buffer(second)))
        .as("beyond the end")
        .isFalse();
    flip(second.place.position() + second.batch.sizeBytes() - 1);
    assertThat(DirectWriter.read(directory, second.place, second.batch, buffer(second))).isFalse();
  }

  private static ByteBuffer buffer(Written written) {
    return ByteBuffer.allocate(written.batch.sizeBytes());
  }

  private void flip(int position) throws IOException {
    Path file = SegmentFiles.log(directory, 0);
    try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
      bytes.seek(position);
      int value = bytes.read();
      bytes.seek(position);
      bytes.write(value ^ 1);
    }
  }
}
