package dev.funes.chaos.history;

import java.io.Closeable;
import java.nio.file.Path;
import java.util.List;

/** Records faults, marks and resource samples in {@code nemesis.jsonl}. Thread-safe. */
public final class NemesisLog implements Closeable {
  private final HistoryRecorder out;

  private NemesisLog(HistoryRecorder out) {
    this.out = out;
  }

  /** Creates the file, which must not exist. */
  public static NemesisLog open(Path dir, RunClock clock) {
    return new NemesisLog(HistoryRecorder.open(dir, "nemesis", clock));
  }

  /**
   * Records the start of a fault, before it is injected.
   *
   * @param targets such as "node 2"
   * @return the id to pass to {@link #end}
   */
  public long begin(String name, List<String> targets, FaultImpact impact) {
    long id = out.nextId();
    out.line(
        "fault",
        "begin",
        json -> {
          json.writeNumberField("id", id);
          json.writeStringField("name", name);
          json.writeArrayFieldStart("targets");
          for (String target : targets) {
            json.writeString(target);
          }
          json.writeEndArray();
          json.writeStringField("impact", impact.name());
        });
    return id;
  }

  /**
   * Records that a fault has been healed.
   *
   * @param evidence proof that it took effect; an empty string fails the run
   */
  public void end(long id, String evidence) {
    out.line(
        "fault",
        "end",
        json -> {
          json.writeNumberField("id", id);
          json.writeStringField("evidence", evidence);
        });
  }

  /**
   * Records a run-wide event. The checks recognize:
   *
   * <ul>
   *   <li>{@code load}, {@code unload}: the workload starts or stops
   *   <li>{@code healed}: the last fault has ended; {@code quiescent}: all nodes have applied the
   *       same entries; {@code stuck}: they have not, which fails the run
   *   <li>{@code rot}: a file was corrupted; {@code detected}: the node reported it. Both details
   *       start with the id of the corruption
   *   <li>those of {@link StatusMarks}: a node was asked for the status while a path was broken
   *   <li>{@code red}: the harness saw a violation, which the detail describes
   * </ul>
   */
  public void mark(String name, String detail) {
    out.line("mark", name, json -> json.writeStringField("detail", detail));
  }

  /** Records a resource sample with the current time instead of its own. */
  public void sample(Op.Sample sample) {
    out.line(
        "sample",
        sample.settled() ? "settled" : "running",
        json -> {
          json.writeNumberField("node", sample.node());
          json.writeNumberField("heap", sample.heapBytes());
          json.writeNumberField("fds", sample.descriptors());
          json.writeNumberField("threads", sample.threads());
          json.writeNumberField("native", sample.nativeBytes());
          json.writeNumberField("disk", sample.diskBytes());
          json.writeNumberField("pid", sample.pid());
          json.writeNumberField("extraDisk", sample.extraDiskBytes());
          json.writeNumberField("young", sample.young() ? 1 : 0);
          json.writeNumberField("malloc", sample.mallocBytes());
        });
  }

  @Override
  public void close() {
    out.close();
  }
}
