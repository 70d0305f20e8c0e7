package dev.funes.raft.ratis;

import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.LogProtoUtils;

/**
 * Lets the {@link dev.funes.raft.EntryData} that a follower receives leave its heap once it is
 * written. Ratis keeps entries until they are applied, which for a node that catches up is hundreds
 * of megabytes later, and each slice of a message keeps all of it.
 */
final class ReceivedEntries {
  private ReceivedEntries() {}

  /** An equal message, of whose entries only the data is a slice of what was received. */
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
