package dev.funes.raft.ratis;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.raft.EntryData;
import dev.funes.raft.StageTimes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** When data beside the Raft log is written, and what followers are sent meanwhile. */
@Timeout(30)
class DataBesideLogTest {

  private final List<String> written = new ArrayList<>();
  private boolean diskFails;
  private boolean intact = true;
  private long committedIndex;
  private long nowNanos;

  private final EntryData data =
      new EntryData() {
        @Override
        public void write(long term, long index, ByteBuffer command, List<ByteBuffer> chunks)
            throws IOException {
          if (diskFails) {
            throw new IOException("no space left on device");
          }
          ByteBuffer bytes = chunks.getFirst();
          written.add(term + "/" + index + " " + UTF_8.decode(command) + " " + UTF_8.decode(bytes));
        }

        @Override
        public void force() {
          written.add("forced");
        }

        @Override
        public Found read(long term, ByteBuffer command) {
          return new Found(ByteBuffer.wrap("from the file".getBytes(UTF_8)), intact);
        }
      };

  private final DataBesideLog beside =
      new DataBesideLog(
          data,
          100,
          () -> committedIndex,
          () -> nowNanos,
          new StageTimes(),
          (what, cause) -> new IllegalStateException(what, cause));

  private static LogEntryProto entry(long term, long index, String bytes) {
    return LogEntryProto.newBuilder()
        .setTerm(term)
        .setIndex(index)
        .setStateMachineLogEntry(
            StateMachineLogEntryProto.newBuilder()
                .setLogData(ByteString.copyFromUtf8("command"))
                .setStateMachineEntry(
                    StateMachineEntryProto.newBuilder()
                        .setStateMachineData(ByteString.copyFromUtf8(bytes))))
        .build();
  }

  private String read(LogEntryProto entry) {
    return beside.read(entry, null).join().toStringUtf8();
  }

  @Test
  void isWrittenByTheWaitingThread() throws Exception {
    CompletableFuture<?> write = beside.write(entry(2, 7, "data"), null);
    assertThat(written).isEmpty();

    write.get(1, TimeUnit.SECONDS);
    write.get(1, TimeUnit.SECONDS);

    assertThat(written).containsExactly("2/7 command data", "forced");
    assertThat(write).isCompleted();
  }

  @Test
  void isSentFromMemoryUntilItIsWritten() throws Exception {
    LogEntryProto entry = entry(2, 7, "data");
    CompletableFuture<?> write = beside.write(entry, null);
    assertThat(read(entry(2, 7, ""))).isEqualTo("data");
    assertThat(read(entry(1, 7, ""))).as("an entry of another term").isEqualTo("from the file");

    write.get(1, TimeUnit.SECONDS);

    assertThat(read(entry(2, 7, ""))).isEqualTo("from the file");
  }

  @Test
  void reportsAFullFileOnce() throws Exception {
    beside.write(entry(2, 7, "x".repeat(40)), null).get(1, TimeUnit.SECONDS);
    assertThat(beside.isFileFull()).isFalse();

    beside.write(entry(2, 8, "x".repeat(40)), null).get(1, TimeUnit.SECONDS);

    assertThat(beside.isFileFull()).isTrue();
    assertThat(beside.isFileFull()).isFalse();
  }

  @Test
  void isNotWrittenWhileTheFilesAreExchanged() throws Exception {
    beside.pause();
    CompletableFuture<?> write = beside.write(entry(2, 7, "data"), null);
    CompletableFuture<?> waiter =
        CompletableFuture.runAsync(() -> assertThat(write).succeedsWithin(20, TimeUnit.SECONDS));
    TimeUnit.MILLISECONDS.sleep(100);
    assertThat(written).isEmpty();

    beside.resume();

    waiter.get(10, TimeUnit.SECONDS);
    assertThat(written).hasSize(2);
  }

  @Test
  void queuedWritesShareOneFsync() throws Exception {
    CompletableFuture<?> droppedByTheRaftLog = beside.write(entry(2, 7, "a"), null);
    CompletableFuture<?> first = beside.write(entry(3, 7, "b"), null);
    CompletableFuture<?> second = beside.write(entry(3, 8, "c"), null);

    first.get(1, TimeUnit.SECONDS);
    second.get(1, TimeUnit.SECONDS);

    assertThat(written).containsExactly("3/7 command b", "3/8 command c", "forced");
    assertThat(droppedByTheRaftLog).isCompleted();
    assertThat(read(entry(3, 8, ""))).isEqualTo("from the file");
  }

  @Test
  void aPlaceholderIsSentOnlyForCommittedEntries() {
    intact = false;
    committedIndex = 6;
    assertThat(beside.read(entry(2, 7, ""), null)).isNotDone();

    committedIndex = 7;
    assertThat(beside.read(entry(2, 7, ""), null)).isCompleted();
  }

  @Test
  void aLeaderStopsAfterWithholdingAnEntryForTooLong() {
    intact = false;
    assertThat(beside.read(entry(2, 7, ""), null)).isNotDone();
    nowNanos += DataBesideLog.WITHHELD_NANOS_MAX;
    assertThat(beside.read(entry(2, 7, ""), null)).as("after a break").isNotDone();
    nowNanos += DataBesideLog.WITHHELD_NANOS_MAX - 1;
    assertThat(beside.read(entry(2, 7, ""), null)).isNotDone();

    nowNanos++;

    assertThatThrownBy(() -> read(entry(2, 7, ""))).cause().hasMessageContaining("index 7");
  }

  @Test
  void aFailureStopsTheNode() {
    diskFails = true;
    CompletableFuture<?> write = beside.write(entry(2, 7, "data"), null);

    assertThatThrownBy(() -> write.get(1, TimeUnit.SECONDS))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("index 7");
  }
}
