package dev.funes.raft.ratis;

import java.nio.ByteBuffer;
import java.util.List;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/**
 * A command on its way into the Raft log. It remembers whether it got there, because Ratis answers
 * "not leader" both before the entry is in the log and after, when it may still be committed.
 */
public final class Proposal implements Message {

  private final ByteString content;
  private final ByteString data;
  // Set by the thread that submits, read by the one that answers.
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
