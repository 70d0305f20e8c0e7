package dev.funes.time;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.funes.io.AtomicFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code clock} beside the Raft logs. Its one line has the four numbers of a {@link
 * TimeState} and a CRC-32C of them, separated by spaces.
 */
public final class ClockFile {
  private static final Logger LOG = LoggerFactory.getLogger(ClockFile.class);
  private static final String NAME = "clock";
  private static final int BYTES_MAX = 128;

  private ClockFile() {}

  /** Returns null if the file is missing or corrupt. The node then starts as a new one does. */
  public static @Nullable TimeState read(Path directory) {
    Path file = directory.resolve(NAME);
    if (!Files.exists(file)) {
      return null;
    }
    try (var in = Files.newInputStream(file)) {
      String line = new String(in.readNBytes(BYTES_MAX), ISO_8859_1).strip();
      String[] fields = line.split(" ", -1);
      if (fields.length == 5) {
        TimeState state =
            new TimeState(
                Long.parseLong(fields[0]),
                Long.parseLong(fields[1]),
                Long.parseLong(fields[2]),
                Long.parseLong(fields[3]));
        if (line.equals(encode(state))) {
          return state;
        }
      }
    } catch (IOException | NumberFormatException e) {
      LOG.debug("cannot read {}", file, e);
    }
    LOG.warn("{} is corrupt or unreadable; the time now comes from the nodes' clocks alone", file);
    return null;
  }

  public static void write(Path directory, TimeState state) throws IOException {
    AtomicFiles.replace(directory.resolve(NAME), (encode(state) + "\n").getBytes(ISO_8859_1));
  }

  private static String encode(TimeState state) {
    String numbers =
        state.acceptedMicros()
            + " "
            + state.agreedMicros()
            + " "
            + state.targetMicros()
            + " "
            + state.holdMicros();
    CRC32C crc = new CRC32C();
    crc.update(numbers.getBytes(ISO_8859_1));
    return numbers + " " + HexFormat.of().toHexDigits((int) crc.getValue());
  }
}
