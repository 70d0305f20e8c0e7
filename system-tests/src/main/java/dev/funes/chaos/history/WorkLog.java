package dev.funes.chaos.history;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Records the operations of one workload process. Thread-safe. */
public final class WorkLog implements Closeable {
  private final HistoryRecorder out;

  private WorkLog(HistoryRecorder out) {
    this.out = out;
  }

  /** Creates a process's history file, which must not exist. */
  public static WorkLog open(Path dir, String process, RunClock clock) {
    return new WorkLog(HistoryRecorder.open(dir, process, clock));
  }

  public String process() {
    return out.process();
  }

  /** Nanoseconds since the run began. */
  public long now() {
    return out.clock().nanos();
  }

  /** Records a write before it is sent, and returns its id. */
  public long writing(int part, int producer, int epoch, long firstSeq, int count) {
    long id = out.nextId();
    out.line(
        "write",
        "invoke",
        json -> {
          json.writeNumberField("id", id);
          json.writeNumberField("part", part);
          json.writeNumberField("producer", producer);
          json.writeNumberField("epoch", epoch);
          json.writeNumberField("seq", firstSeq);
          json.writeNumberField("n", count);
        });
    return id;
  }

  /** Records that part or all of a write was acknowledged, at consecutive offsets. */
  public void written(long id, long firstSeq, int count, long firstOffset) {
    out.line(
        "write",
        OpOutcome.OK.phase(),
        json -> {
          json.writeNumberField("id", id);
          json.writeNumberField("seq", firstSeq);
          json.writeNumberField("n", count);
          json.writeNumberField("off", firstOffset);
        });
  }

  /** Records a failed or unknown outcome for part or all of a write. */
  public void notWritten(long id, OpOutcome outcome, long firstSeq, int count, String error) {
    out.line(
        "write",
        outcome.phase(),
        json -> {
          json.writeNumberField("id", id);
          json.writeNumberField("seq", firstSeq);
          json.writeNumberField("n", count);
          json.writeStringField("err", error);
        });
  }

  /** Records a read, with the current time as its end. */
  public void read(Op.Read read) {
    out.line(
        "read",
        "ok",
        json -> {
          json.writeNumberField("s", read.invokedNanos());
          json.writeStringField("reader", read.reader().name());
          number(json, "node", read.node(), 0);
          text(json, "group", read.group());
          json.writeNumberField("part", read.part());
          json.writeNumberField("from", read.fromOffset());
          json.writeNumberField("next", read.nextOffset());
          number(json, "end", read.endOffset(), -1);
          json.writeArrayFieldStart("runs");
          for (long value : read.runs()) {
            json.writeNumber(value);
          }
          json.writeEndArray();
          bad(json, read.bad());
        });
  }

  private static void bad(JsonGenerator json, List<Op.BadRecord> bad) throws IOException {
    if (bad.isEmpty()) {
      return;
    }
    json.writeArrayFieldStart("bad");
    for (Op.BadRecord each : bad) {
      json.writeStartArray();
      json.writeNumber(each.offset());
      json.writeString(each.problem());
      json.writeEndArray();
    }
    json.writeEndArray();
  }

  private static void number(JsonGenerator json, String name, long value, long absent)
      throws IOException {
    if (value != absent) {
      json.writeNumberField(name, value);
    }
  }

  private static void text(JsonGenerator json, String name, String value) throws IOException {
    if (!value.isEmpty()) {
      json.writeStringField(name, value);
    }
  }

  /** Records the end offset that a node reported. */
  public void end(long invokedNanos, int node, int part, long endOffset) {
    out.line(
        "end",
        "ok",
        json -> {
          json.writeNumberField("s", invokedNanos);
          json.writeNumberField("node", node);
          json.writeNumberField("part", part);
          json.writeNumberField("off", endOffset);
        });
  }

  /** Records a commit before it is sent, and returns its id. */
  public long committing(String group, String member, long generation, int part, long offset) {
    long id = out.nextId();
    out.line(
        "commit",
        "invoke",
        json -> {
          json.writeNumberField("id", id);
          json.writeStringField("group", group);
          json.writeStringField("member", member);
          json.writeNumberField("gen", generation);
          json.writeNumberField("part", part);
          json.writeNumberField("off", offset);
        });
    return id;
  }

  /** Records a commit's outcome. */
  public void committed(long id, OpOutcome outcome, String error) {
    ended("commit", id, outcome, error);
  }

  private void ended(String op, long id, OpOutcome outcome, String error) {
    out.line(
        op,
        outcome.phase(),
        json -> {
          json.writeNumberField("id", id);
          text(json, "err", error);
        });
  }

  /** Records a read of a group's committed offset, which is -1 if there was none. */
  public void stored(long invokedNanos, String group, int part, long offset) {
    out.line(
        "committed",
        "ok",
        json -> {
          json.writeNumberField("s", invokedNanos);
          json.writeStringField("group", group);
          json.writeNumberField("part", part);
          json.writeNumberField("off", offset);
        });
  }

  /** Records an offset reset before it is sent, and returns its id. */
  public long resetting(String group, int part, long offset) {
    long id = out.nextId();
    out.line(
        "reset",
        "invoke",
        json -> {
          json.writeNumberField("id", id);
          json.writeStringField("group", group);
          json.writeNumberField("part", part);
          json.writeNumberField("off", offset);
        });
    return id;
  }

  /** Records a reset's outcome. */
  public void reset(long id, OpOutcome outcome, String error) {
    ended("reset", id, outcome, error);
  }

  /** Records a change of partition ownership. */
  public void ownership(
      Op.Change change, String group, String member, long generation, int part, long position) {
    out.line(
        "own",
        change.name(),
        json -> {
          json.writeStringField("group", group);
          json.writeStringField("member", member);
          json.writeNumberField("gen", generation);
          json.writeNumberField("part", part);
          json.writeNumberField("pos", position);
        });
  }

  /** Records a replica's digest with the current time instead of its own. */
  public void replica(Op.Replica replica) {
    out.line(
        "replica",
        replica.source(),
        json -> {
          json.writeNumberField("node", replica.node());
          json.writeNumberField("part", replica.part());
          json.writeNumberField("start", replica.startOffset());
          json.writeNumberField("end", replica.endOffset());
          json.writeStringField("sha256", replica.sha256());
          number(json, "bytes", replica.bytes(), -1);
          json.writeArrayFieldStart("pieces");
          for (Op.Piece piece : replica.pieces()) {
            json.writeStartArray();
            json.writeNumber(piece.firstOffset());
            json.writeNumber(piece.endOffset());
            json.writeString(piece.sha256());
            json.writeEndArray();
          }
          json.writeEndArray();
        });
  }

  /** Records the result of verifying a stopped node's files. */
  public void files(int node, boolean clean, String report) {
    out.line(
        "files",
        clean ? "clean" : "damaged",
        json -> {
          json.writeNumberField("node", node);
          json.writeStringField("report", report);
        });
  }

  /** Records a violation, which fails the run. */
  public void red(String what) {
    out.line("mark", "red", json -> json.writeStringField("detail", what));
  }

  @Override
  public void close() {
    out.close();
  }
}
