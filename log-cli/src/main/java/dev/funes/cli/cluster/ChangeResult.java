package dev.funes.cli.cluster;

import dev.funes.cli.common.JsonOut;
import dev.funes.cli.common.OutputFormat;
import java.io.PrintWriter;

/** Prints the result of a command that moves replicas or partitions. */
final class ChangeResult {
  private ChangeResult() {}

  /**
   * Prints either the fields or the table.
   *
   * @param done whether the change is complete, as opposed to requested or planned
   */
  static void print(
      PrintWriter out, OutputFormat format, boolean done, JsonOut.Fields fields, Runnable table) {
    switch (format) {
      case JSON ->
          JsonOut.print(
              out,
              json -> {
                json.writeBooleanField("done", done);
                fields.write(json);
              });
      case TABLE -> table.run();
    }
  }
}
