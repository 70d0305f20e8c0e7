package dev.funes.cli.offline;

import dev.funes.log.ContentDigest;
import dev.funes.log.SegmentDump;
import dev.funes.log.SegmentDump.Finding;
import dev.funes.record.Filler;
import dev.funes.record.RecordBatch;
import dev.funes.replication.apply.OfflineCheckpoint;
import java.io.IOException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The result of verifying one partition directory.
 *
 * @param endOffset the offset after the last intact batch
 * @param rewrittenSegments the segments that compaction has rewritten
 * @param records data records, including those of aborted transactions
 * @param laterRecords records after the latest checkpoint, which the other figures exclude
 * @param digest hexadecimal SHA-256 of the intact batches in order
 * @param chunks one digest per offset range; empty unless requested
 * @param problems one line for each corruption, with its location
 */
record PartitionVerification(
    Path directory,
    long startOffset,
    long endOffset,
    int segments,
    int rewrittenSegments,
    long batches,
    long records,
    long fillers,
    long markers,
    long bytes,
    long laterRecords,
    String digest,
    List<ChunkDigests.Chunk> chunks,
    List<String> problems) {

  /**
   * Verifies every batch in the directory that the node's latest checkpoint covers.
   *
   * @param digestEvery offsets per chunk, or 0 for no chunk digests
   */
  static PartitionVerification of(Path directory, int digestEvery) throws IOException {
    Collected collected = new Collected(digestEvery);
    SegmentDump.walk(directory, OfflineCheckpoint.of(directory), collected::add);
    return new PartitionVerification(
        directory,
        collected.startOffset,
        collected.endOffset,
        collected.files.size(),
        collected.rewrittenSegments,
        collected.batches,
        collected.records,
        collected.fillers,
        collected.markers,
        collected.bytes,
        collected.laterRecords,
        ContentDigest.of(collected.sha256).hex(),
        collected.chunks.done(),
        List.copyOf(collected.problems));
  }

  boolean isIntact() {
    return problems.isEmpty();
  }

  /** Returns the directory name, which identifies the topic and partition. */
  String name() {
    return String.valueOf(directory.toAbsolutePath().normalize().getFileName());
  }

  private static final class Collected {
    private final MessageDigest sha256 = ChunkDigests.sha256();
    private final List<String> problems = new ArrayList<>();
    private final ChunkDigests chunks;
    private final Set<Path> files = new HashSet<>();
    private long startOffset;
    private long endOffset;
    private long batches;
    private long laterRecords;
    private long records;
    private long fillers;
    private long markers;
    private int rewrittenSegments;
    private long bytes;

    Collected(int digestEvery) {
      chunks = new ChunkDigests(digestEvery);
    }

    void add(Finding finding) {
      switch (finding) {
        case Finding.Intact intact -> {
          RecordBatch batch = RecordBatch.at(intact.batch(), intact.batch().position());
          int dataRecords = batch.isControl() ? 0 : batch.recordCount();
          if (!intact.inCheckpoint()) {
            laterRecords += dataRecords;
            return;
          }
          if (files.add(intact.file()) && intact.generation() != 0) {
            rewrittenSegments++;
          }
          if (batches == 0) {
            startOffset = batch.baseOffset();
          } else if (batch.baseOffset() != endOffset) {
            problems.add(
                "%s at byte %d: expected offset %d, was %d"
                    .formatted(intact.file(), intact.position(), endOffset, batch.baseOffset()));
          }
          endOffset = batch.nextOffset();
          batches++;
          records += dataRecords;
          fillers += Filler.is(batch) ? 1 : 0;
          markers += batch.isControl() ? 1 : 0;
          bytes += batch.sizeBytes();
          sha256.update(batch.bytes());
          chunks.add(batch);
        }
        case Finding.Corrupt corrupt ->
            problems.add(
                "%s at byte %d: %s"
                    .formatted(corrupt.file(), corrupt.position(), corrupt.problem()));
        case Finding.Unused _ -> {
          // Nothing to check.
        }
      }
    }
  }
}
