package dev.funes.cli.queue;

import dev.funes.cli.common.ShellCommand;
import dev.funes.client.ConsumedRecord;
import dev.funes.client.QueueRecord;
import dev.funes.record.Header;
import java.io.IOException;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Starts the command of {@code --exec} with a record's value and metadata. */
final class RecordCommand {
  // Linux cannot start a process with a variable of more than 128 KiB, and escapes take 4 bytes.
  private static final int KEY_BYTES_MAX = 16 << 10;
  private static final int HEADER_BYTES_MAX = 16 << 10;

  private RecordCommand() {}

  static Process start(String command, String queue, QueueRecord record, byte @Nullable [] input)
      throws IOException {
    byte[] key = record.key();
    ShellCommand shell =
        new ShellCommand(
                command, new ConsumedRecord(record.topic(), record.partition(), record.record()))
            .set("FUNES_QUEUE", queue)
            .set("FUNES_TIMESTAMP", Long.toString(record.record().timestampMillis()))
            .set("FUNES_DELIVERY_COUNT", Integer.toString(record.deliveryCount()))
            .set("FUNES_LEASE_ID", Long.toString(record.leaseId()))
            .set("FUNES_KEY", key == null || key.length > KEY_BYTES_MAX ? null : key);
    int room = HEADER_BYTES_MAX;
    for (Header header : record.record().headers()) {
      String name =
          "FUNES_HEADER_" + header.name().replaceAll("[^a-zA-Z0-9]", "_").toUpperCase(Locale.ROOT);
      byte[] value = header.value();
      int bytes = name.length() + (value == null ? 0 : value.length);
      if (bytes <= room) {
        room -= bytes;
        shell.set(name, value);
      }
    }
    return shell.start(input);
  }
}
