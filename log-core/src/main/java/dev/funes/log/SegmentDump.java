package dev.funes.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Lists and verifies the batches of segment files offline, for inspection by an operator. */
public final class SegmentDump {
  private static final long NONE = -1;

  private final @Nullable PartitionCheckpoint checkpoint;
  private final Consumer<Finding> visitor;
  private long nextOffset = NONE;

  private SegmentDump(@Nullable PartitionCheckpoint checkpoint, Consumer<Finding> visitor) {
    this.checkpoint = checkpoint;
    this.visitor = visitor;
  }

  /** The result at one position of a segment file. */
  public sealed interface Finding {
    Path file();

    /** Returns the byte position in the file. */
    long position();

    /**
     * A complete batch with a valid checksum and the expected base offset.
     *
     * @param batch its bytes, from position 0; valid only during the visit
     * @param inCheckpoint false for a batch after the checkpoint. The segments alone do not show
     *     whether it was committed
     */
    record Intact(Path file, long position, ByteBuffer batch, boolean inCheckpoint)
        implements Finding {
      /** The generation of its segment; 0 unless compaction has rewritten it. */
      public long generation() {
        return SegmentFiles.generation(file);
      }
    }

    /** An invalid batch, which ends the scan of its file, or an offset gap before the file. */
    record Corrupt(Path file, long position, String problem) implements Finding {}

    /** The rest of the file is not part of the log. */
    record Unused(Path file, long position, long bytes) implements Finding {}
  }

  /**
   * Visits every batch of a segment file, or of all segments in a partition's directory, in order.
   *
   * @param checkpoint the node's newest checkpoint, whose data must be present. Later batches are
   *     visited while they are contiguous; the rest is unused, because batches can be written
   *     before they are committed. If null, as for a copied file, all data must be intact and the
   *     newest generation of each offset is used
   */
  public static void walk(
      Path fileOrDirectory, @Nullable PartitionCheckpoint checkpoint, Consumer<Finding> visitor)
      throws IOException {
    SegmentDump dump = new SegmentDump(checkpoint, visitor);
    if (Files.isDirectory(fileOrDirectory)) {
      for (Part part : dump.parts(fileOrDirectory)) {
        dump.walk(part);
      }
      return;
    }
    long baseOffset = SegmentFiles.baseOffset(fileOrDirectory);
    long generation = SegmentFiles.generation(fileOrDirectory);
    for (Part part : dump.parts(fileOrDirectory.resolveSibling(""))) {
      if (part.baseOffset == baseOffset && SegmentFiles.generation(part.file) == generation) {
        dump.walk(part);
        return;
      }
    }
    if (generation != 0 || checkpoint == null) { // It is newer or older than the log around it.
      dump.walk(new Part(fileOrDirectory, baseOffset, 0, Long.MAX_VALUE));
    } else {
      visitor.accept(new Finding.Unused(fileOrDirectory, 0, Files.size(fileOrDirectory)));
    }
  }

  /** Whether a file has the name of a segment. */
  public static boolean isSegment(Path file) {
    return SegmentFiles.isLog(file);
  }

  /**
   * A segment file that belongs to the log.
   *
   * @param listedBytes how much of it the checkpoint lists
   * @param endOffset where the next one begins
   */
  private record Part(Path file, long baseOffset, int listedBytes, long endOffset) {}

  private List<Part> parts(Path directory) throws IOException {
    NavigableMap<Long, Path> files = new TreeMap<>();
    Map<Long, Integer> listedBytes = new HashMap<>();
    if (checkpoint == null) {
      files.putAll(newestGenerations(directory));
    } else {
      for (Path file : SegmentFiles.logs(directory)) {
        long baseOffset = SegmentFiles.baseOffset(file);
        // The others are about to be deleted, or were swapped in after the checkpoint.
        if (baseOffset >= checkpoint.endOffset() && SegmentFiles.generation(file) == 0) {
          files.put(baseOffset, file);
        }
      }
      for (SegmentPosition each : checkpoint.segments()) {
        files.put(each.baseOffset(), SegmentFiles.log(directory, each));
        listedBytes.put(each.baseOffset(), each.positionBytes());
      }
    }
    List<Part> parts = new ArrayList<>();
    files.forEach((baseOffset, file) -> {
      Long next = files.higherKey(baseOffset);
      int bytes = listedBytes.getOrDefault(baseOffset, 0);
      parts.add(new Part(file, baseOffset, bytes, next == null ? Long.MAX_VALUE : next));
    });
    return parts;
  }

  /** The files by base offset, without those that a later generation has replaced. */
  private static Map<Long, Path> newestGenerations(Path directory) throws IOException {
    List<Path> oldestFirst = new ArrayList<>(SegmentFiles.logs(directory));
    oldestFirst.sort(Comparator.comparingLong(SegmentFiles::generation));
    NavigableMap<Long, Path> files = new TreeMap<>();
    for (Path file : oldestFirst) {
      long baseOffset = SegmentFiles.baseOffset(file);
      if (SegmentFiles.generation(file) != 0) {
        long nextOffset =
            SegmentPrefix.intactBatches(file, baseOffset, Integer.MAX_VALUE, false).nextOffset();
        files.subMap(baseOffset, nextOffset).clear();
      }
      files.put(baseOffset, file);
    }
    return files;
  }

  private void walk(Part part) throws IOException {
    boolean isLater = checkpoint != null && part.listedBytes == 0;
    if (nextOffset != NONE && nextOffset != part.baseOffset) {
      if (isLater) {
        visitor.accept(new Finding.Unused(part.file, 0, Files.size(part.file)));
        return;
      }
      corrupt(
          part,
          0,
          "the previous segment's end offset is "
              + nextOffset
              + ", but this segment starts at offset "
              + part.baseOffset);
    }
    try (BatchFile batches = BatchFile.open(part.file)) {
      walk(part, batches, batches.size(Integer.MAX_VALUE));
    } catch (NoSuchFileException e) {
      corrupt(part, 0, "the file is missing");
      nextOffset = NONE;
    }
  }

  private void walk(Part part, BatchFile batches, int size) throws IOException {
    BatchWalk walk = new BatchWalk(batches, size, part.baseOffset, true);
    String problem = null;
    while (!walk.atLimit() && walk.nextOffset() < part.endOffset) {
      int position = walk.position();
      problem = walk.problem();
      if (problem != null) {
        break;
      }
      boolean inCheckpoint = checkpoint == null || position < part.listedBytes;
      ByteBuffer batch = walk.advance().bytes();
      visitor.accept(new Finding.Intact(part.file, position, batch, inCheckpoint));
    }
    nextOffset = walk.nextOffset();
    int end = walk.position();
    if (end < part.listedBytes) {
      corrupt(part, end, problem != null ? problem : "the file ends at byte " + size);
    } else if (checkpoint == null && problem != null && !batches.isZero(end, size)) {
      corrupt(part, end, problem);
    } else if (end < size) {
      visitor.accept(new Finding.Unused(part.file, end, size - end));
    }
  }

  private void corrupt(Part part, long position, String problem) {
    visitor.accept(new Finding.Corrupt(part.file, position, problem));
  }
}
