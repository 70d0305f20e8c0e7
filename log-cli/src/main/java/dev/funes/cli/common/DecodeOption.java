package dev.funes.cli.common;

import dev.funes.client.Admin;
import dev.funes.client.ConsumedRecord;
import dev.funes.client.ConvertedValue;
import dev.funes.record.LogRecord;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The option {@code --decode} of the commands that read records. Thread-safe after parsing. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields before the command is called
public final class DecodeOption {
  private static final int WARNINGS_MAX = 10;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Option(
      names = "--decode",
      description =
          "Convert values to JSON with their schema. A value that cannot be decoded stays unchanged, with a warning.")
  private boolean decode;

  private int warnings;

  public boolean isGiven() {
    return decode;
  }

  /** Returns the records in the same order, with JSON values if the option was given. */
  public List<ConsumedRecord> apply(Admin admin, List<ConsumedRecord> records) {
    if (!decode) {
      return records;
    }
    Map<String, List<byte[]>> values = new HashMap<>();
    for (ConsumedRecord each : records) {
      byte[] value = each.record().value();
      if (value != null) {
        values.computeIfAbsent(each.topic(), _ -> new ArrayList<>()).add(value);
      }
    }
    Map<String, Iterator<ConvertedValue>> results = new HashMap<>();
    values.forEach(
        (topic, list) -> results.put(topic, admin.schemas().decode(topic, list).iterator()));
    List<ConsumedRecord> decoded = new ArrayList<>();
    for (ConsumedRecord each : records) {
      decoded.add(
          each.record().value() == null
              ? each
              : withValue(each, Objects.requireNonNull(results.get(each.topic())).next()));
    }
    return decoded;
  }

  private ConsumedRecord withValue(ConsumedRecord consumed, ConvertedValue result) {
    if (result.problem() != null) {
      warn(consumed, result.problem());
      return consumed;
    }
    LogRecord record = consumed.record();
    return new ConsumedRecord(
        consumed.topic(),
        consumed.partition(),
        new LogRecord(
            record.offset(),
            record.timestampMillis(),
            record.key(),
            result.value(),
            record.headers()));
  }

  private synchronized void warn(ConsumedRecord record, String problem) {
    if (warnings < WARNINGS_MAX) {
      warnings++;
      PrintWriter err = spec.commandLine().getErr();
      err.println(
          "warning: cannot decode offset %d of %s/%d: %s%s"
              .formatted(
                  record.offset(),
                  record.topic(),
                  record.partition(),
                  Terminal.printable(problem),
                  warnings == WARNINGS_MAX ? "; further warnings are omitted" : ""));
      err.flush();
    }
  }
}
