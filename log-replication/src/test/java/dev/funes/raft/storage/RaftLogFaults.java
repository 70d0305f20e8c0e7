package dev.funes.raft.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/** Corrupts the Raft log files of a stopped node. */
public final class RaftLogFaults {

  private RaftLogFaults() {}

  /** Overwrites the last entry with zeros, as if the node had never received it. */
  public static void removeLastEntry(Path log) throws IOException {
    byte[] bytes = Files.readAllBytes(log);
    int end = RaftLogScan.of(ByteBuffer.wrap(bytes), 0).end();
    byte[] torn = bytes.clone();
    torn[end - 1] ^= 1;
    Arrays.fill(bytes, RaftLogScan.of(ByteBuffer.wrap(torn), 0).end(), end, (byte) 0);
    Files.write(log, bytes);
  }
}
