package dev.funes.cli.access;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.funes.cli.common.JsonOut;
import dev.funes.cli.common.OutputFormat;
import dev.funes.cli.common.TextTable;
import dev.funes.cli.format.SizeFormat;
import dev.funes.client.QuotaLimits;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/** Prints quotas. */
final class QuotaOutput {
  private QuotaOutput() {}

  static void print(CommandSpec spec, OutputFormat format, Map<String, QuotaLimits> quotas) {
    PrintWriter out = spec.commandLine().getOut();
    switch (format) {
      case JSON ->
          quotas.forEach((name, limits) -> JsonOut.print(out, json -> write(name, limits, json)));
      case TABLE -> {
        TextTable table = new TextTable("PRINCIPAL", "PRODUCE/S", "FETCH/S", "CONNECTIONS");
        quotas.forEach((name, limits) ->
            table.row(
                name,
                size(limits.produceBytesPerSecond()),
                size(limits.fetchBytesPerSecond()),
                Objects.toString(limits.connections(), "-")));
        table.print(out);
      }
    }
  }

  private static String size(@Nullable Long bytes) {
    return bytes == null ? "-" : SizeFormat.print(bytes);
  }

  private static void write(String principal, QuotaLimits limits, JsonGenerator json)
      throws IOException {
    Integer connections = limits.connections();
    json.writeStringField("principal", principal);
    JsonOut.number("produceBytesPerSecond", limits.produceBytesPerSecond(), json);
    JsonOut.number("fetchBytesPerSecond", limits.fetchBytesPerSecond(), json);
    JsonOut.number("connections", connections == null ? null : connections.longValue(), json);
  }
}
