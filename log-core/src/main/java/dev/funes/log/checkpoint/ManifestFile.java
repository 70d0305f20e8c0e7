package dev.funes.log.checkpoint;

import dev.funes.log.CorruptLogException;
import dev.funes.log.LogSettings;
import dev.funes.log.PartitionCheckpoint;
import dev.funes.log.SegmentPosition;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Encodes a manifest, big-endian: magic, version, content, and a CRC-32C of all preceding bytes.
 */
final class ManifestFile {
  private static final int MAGIC = 0x46554e4d; // "FUNM"
  private static final int FIRST_VERSION = 1;

  /** Adds a generation to each segment. Written only if a segment has been rewritten. */
  private static final int GENERATIONS_VERSION = 2;

  /** Adds the arrival of each partition. Written only if one has come from another Raft group. */
  private static final int VERSION = 3;

  private static final int CRC_BYTES = 4;
  private static final int BYTES_MIN = 8 + CRC_BYTES;

  private ManifestFile() {}

  static ByteBuffer encode(CheckpointManifest manifest) {
    try {
      var bytes = new ByteArrayOutputStream();
      var out = new DataOutputStream(bytes);
      out.writeInt(MAGIC);
      int version = version(manifest.partitions());
      out.writeInt(version);
      out.writeLong(manifest.term());
      out.writeLong(manifest.index());
      out.writeLong(manifest.timeMillis());
      out.writeInt(manifest.partitions().size());
      for (ManifestPartition partition : manifest.partitions()) {
        write(partition, version, out);
      }
      out.writeInt(crc(bytes.toByteArray(), bytes.size()));
      return ByteBuffer.wrap(bytes.toByteArray());
    } catch (IOException e) {
      throw new UncheckedIOException("writing to memory failed", e);
    }
  }

  private static int version(List<ManifestPartition> partitions) {
    if (partitions.stream().anyMatch(partition -> partition.arrival() != 0)) {
      return VERSION;
    }
    return partitions.stream()
            .flatMap(partition -> partition.checkpoint().segments().stream())
            .anyMatch(segment -> segment.generation() != 0)
        ? GENERATIONS_VERSION
        : FIRST_VERSION;
  }

  private static void write(ManifestPartition partition, int version, DataOutputStream out)
      throws IOException {
    out.writeLong(partition.topicId());
    out.writeInt(partition.partition());
    out.writeUTF(partition.topicName());
    LogSettings settings = partition.settings();
    out.writeInt(settings.segmentBytes());
    out.writeLong(settings.segmentMillis());
    out.writeLong(settings.retentionMillis());
    out.writeLong(settings.retentionBytes());
    PartitionCheckpoint checkpoint = partition.checkpoint();
    out.writeLong(checkpoint.logStartOffset());
    out.writeLong(checkpoint.endOffset());
    out.writeInt(checkpoint.segments().size());
    for (SegmentPosition segment : checkpoint.segments()) {
      out.writeLong(segment.baseOffset());
      out.writeInt(segment.positionBytes());
      out.writeInt(segment.headersCrc());
      out.writeLong(segment.firstAppendMillis());
      out.writeLong(segment.lastAppendMillis());
      if (version >= GENERATIONS_VERSION) {
        out.writeLong(segment.generation());
      }
    }
    if (version == VERSION) {
      out.writeLong(partition.arrival());
    }
  }

  /** Throws CorruptLogException if the file is missing or corrupt. */
  static CheckpointManifest read(Path file) throws IOException {
    try {
      return decode(Files.readAllBytes(file), file);
    } catch (NoSuchFileException e) {
      throw new CorruptLogException(file, 0, "the file is missing");
    }
  }

  /** The path is used only in error messages. */
  static CheckpointManifest decode(byte[] bytes, Path file) throws IOException {
    if (bytes.length < BYTES_MIN) {
      throw new CorruptLogException(file, bytes.length, "the file is truncated");
    }
    int content = bytes.length - CRC_BYTES;
    if (ByteBuffer.wrap(bytes).getInt(content) != crc(bytes, content)) {
      throw new CorruptLogException(file, content, "manifest checksum mismatch");
    }
    var in = new DataInputStream(new ByteArrayInputStream(bytes, 0, content));
    if (in.readInt() != MAGIC) {
      throw new CorruptLogException(file, 0, "the file is not a checkpoint manifest");
    }
    int version = in.readInt();
    if (version < FIRST_VERSION || version > VERSION) {
      throw new IOException(
          "%s has version %d, but this version of Funes reads up to version %d: upgrade the node"
              .formatted(file, version, VERSION));
    }
    try {
      return readContent(in, version);
    } catch (IOException | IllegalArgumentException e) {
      throw new CorruptLogException(file, content - in.available(), "invalid manifest: " + e);
    }
  }

  private static CheckpointManifest readContent(DataInputStream in, int version)
      throws IOException {
    long term = in.readLong();
    long index = in.readLong();
    long timeMillis = in.readLong();
    int count = in.readInt();
    List<ManifestPartition> partitions = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      partitions.add(readPartition(in, version));
    }
    return new CheckpointManifest(term, index, timeMillis, partitions);
  }

  private static ManifestPartition readPartition(DataInputStream in, int version)
      throws IOException {
    long topicId = in.readLong();
    int partition = in.readInt();
    String topicName = in.readUTF();
    var settings = new LogSettings(in.readInt(), in.readLong(), in.readLong(), in.readLong());
    long startOffset = in.readLong();
    long endOffset = in.readLong();
    int count = in.readInt();
    List<SegmentPosition> segments = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      segments.add(
          new SegmentPosition(
              in.readLong(),
              in.readInt(),
              in.readInt(),
              in.readLong(),
              in.readLong(),
              version >= GENERATIONS_VERSION ? in.readLong() : 0));
    }
    return new ManifestPartition(
        topicId,
        partition,
        topicName,
        settings,
        new PartitionCheckpoint(startOffset, endOffset, segments),
        version == VERSION ? in.readLong() : 0);
  }

  private static int crc(byte[] bytes, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, 0, length);
    return (int) crc.getValue();
  }
}
