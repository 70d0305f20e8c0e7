package dev.funes.raft.ratis;

import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.LogProtoUtils;

/**
 * Lets a follower's {@link dev.funes.raft.EntryData} be garbage collected once it is written. Ratis
 * retains entries until they are applied, which can be hundreds of megabytes later during catch-up,
 * and any slice of a message keeps the whole message reachable.
 */
final class ReceivedEntries {
  private ReceivedEntries() {}

  /** Returns an equal message whose entries share only their external data with the original. */
  static AppendEntriesRequestProto detached(AppendEntriesRequestProto message) throws IOException {
    for (LogEntryProto each : message.getEntriesList()) {
      if (hasData(each)) {
        return copied(message);
      }
    }
    return message;
  }

  private static AppendEntriesRequestProto copied(AppendEntriesRequestProto message)
      throws IOException {
    AppendEntriesRequestProto.Builder copied = message.toBuilder().clearEntries();
    for (LogEntryProto each : message.getEntriesList()) {
      LogEntryProto.Builder copy =
          LogEntryProto.newBuilder()
              .mergeFrom(LogProtoUtils.removeStateMachineData(each).toByteArray());
      if (hasData(each)) {
        copy.getStateMachineLogEntryBuilder()
            .setStateMachineEntry(each.getStateMachineLogEntry().getStateMachineEntry());
      }
      copied.addEntries(copy);
    }
    return copied.build();
  }

  private static boolean hasData(LogEntryProto entry) {
    return !entry.getStateMachineLogEntry().getStateMachineEntry().getStateMachineData().isEmpty();
  }
}
