package dev.funes.cli.common;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.funes.cli.format.TimeFormat;
import dev.funes.client.GroupPartition;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Prints the lag that the coordinator computed, the same way in every command. */
public final class LagFormat {
  private static final long SECOND_MILLIS = 1_000;

  private LagFormat() {}

  /** A lag in time: whole seconds from one second on, and a dash when it is unknown. */
  public static String duration(@Nullable Long millis) {
    if (millis == null) {
      return "-";
    }
    return TimeFormat.printDuration(
        millis < SECOND_MILLIS ? millis : millis / SECOND_MILLIS * SECOND_MILLIS);
  }

  /** Prints one line for each partition whose committed offset is out of range. */
  public static void printOutOfRange(List<GroupPartition> partitions, PrintWriter out) {
    for (GroupPartition each : partitions) {
      if (each.isOffsetOutOfRange()) {
        out.println(
            "%s/%d: committed offset %d is out of range: the log starts at %d and ends at %d"
                .formatted(
                    each.partition().topic(),
                    each.partition().partition(),
                    each.storedOffset(),
                    each.logStartOffset(),
                    each.endOffset()));
      }
    }
    out.flush();
  }

  /** Writes the JSON equivalent of {@link #printOutOfRange}. */
  public static void writeOutOfRange(GroupPartition partition, JsonGenerator json)
      throws IOException {
    json.writeBooleanField("outOfRange", partition.isOffsetOutOfRange());
  }
}
