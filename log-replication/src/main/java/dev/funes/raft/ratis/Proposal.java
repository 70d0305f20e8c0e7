package dev.funes.raft.ratis;

import java.nio.ByteBuffer;
import java.util.List;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/**
 * A command that is submitted to Ratis. It records whether it has entered the Raft log, because
 * Ratis responds "not leader" in both cases, and a logged command may still be committed.
 */
public final class Proposal implements Message {

  private final ByteString content;
  private final ByteString data;
  // Written by the submitting thread, and read by the thread that handles the response.
  private volatile boolean enteredLog;

  /**
   * @param data see {@link dev.funes.raft.EntryData}; empty when the command has none
   */
  public Proposal(ByteBuffer command, List<ByteBuffer> data) {
    this.content = UnsafeByteOperations.unsafeWrap(command);
    this.data = ByteStrings.join(data);
  }

  ByteString data() {
    return data;
  }

  public int sizeBytes() {
    return content.size() + data.size();
  }

  @Override
  public ByteString getContent() {
    return content;
  }

  void enterLog() {
    enteredLog = true;
  }

  boolean mayBeInLog() {
    return enteredLog;
  }

  @Override
  public String toString() {
    return "command of " + sizeBytes() + " bytes";
  }
}
