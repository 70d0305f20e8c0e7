package dev.funes.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.cluster.RaftGroupId;
import dev.funes.raft.NodeHealth;
import dev.funes.raft.RaftSettings;
import dev.funes.raft.StageTimes;
import dev.funes.raft.node.ListState;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the memory that a follower retains for entries that are written but not applied. */
class ReceivedEntriesTest {
  @TempDir Path directory;

  private final List<TransactionContext> unapplied = new ArrayList<>();

  @Test
  void entriesThatWaitToBeAppliedDoNotKeepTheirMessage() throws IOException {
    WeakReference<byte[]> message = receive(entry("large", 1 << 20), entry("small", 0));

    await()
        .until(() -> {
          System.gc();
          return message.get() == null;
        });

    assertThat(unapplied)
        .map(each -> each.getLogEntry().getStateMachineLogEntry().getLogData().toStringUtf8())
        .containsExactly("large", "small");
  }

  private WeakReference<byte[]> receive(LogEntryProto... entries) throws IOException {
    var sent = AppendEntriesRequestProto.newBuilder().addAllEntries(List.of(entries)).build();
    byte[] bytes = sent.toByteArray();
    CodedInputStream in = UnsafeByteOperations.unsafeWrap(bytes).newCodedInput();
    in.enableAliasing(true);
    var received = ReceivedEntries.detached(AppendEntriesRequestProto.parseFrom(in));
    assertThat(received).isEqualTo(sent);
    try (StateMachineAdapter adapter =
        new StateMachineAdapter(
            new RaftGroupId(1),
            new ListState(directory.resolve("state")),
            new AppliedMark(directory),
            RaftSettings.SEGMENT_BYTES_MIN,
            new StageTimes(),
            new Candidacy(() -> false, 1_000, System::nanoTime),
            new NodeHealth(),
            (_, _) -> {},
            () -> {})) {
      for (LogEntryProto each : received.getEntriesList()) {
        unapplied.add(adapter.startTransaction(each, RaftPeerRole.FOLLOWER));
      }
    }
    return new WeakReference<>(bytes);
  }

  private static LogEntryProto entry(String command, int dataBytes) {
    LogEntryProto.Builder entry = LogEntryProto.newBuilder();
    entry
        .getStateMachineLogEntryBuilder()
        .setLogData(ByteString.copyFromUtf8(command))
        .getStateMachineEntryBuilder()
        .setStateMachineData(ByteString.copyFrom(new byte[dataBytes]));
    return entry.build();
  }
}
