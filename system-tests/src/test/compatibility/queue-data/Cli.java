import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.funes.cli.FunesCommandLine;
import dev.funes.cli.common.StandardStreams;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;

/** Runs commands in this JVM, because starting one for each would take minutes. */
final class Cli {
  static final ObjectMapper JSON = new ObjectMapper();

  private Cli() {}

  /** Runs a command that must succeed. Its words are separated by spaces. */
  static byte[] run(String command) {
    String options = " --timeout 2m --server " + System.getenv("FUNES_SERVER");
    String[] args = (command + options).split(" +");
    var out = new ByteArrayOutputStream();
    var line =
        FunesCommandLine.create(args, new StandardStreams(InputStream.nullInputStream(), out));
    if (line.execute(args) != 0) {
      throw new IllegalStateException("failed: funes " + command);
    }
    line.getOut().flush();
    return out.toByteArray();
  }

  static List<JsonNode> json(String command) throws IOException {
    return JSON.readerFor(JsonNode.class).<JsonNode>readValues(run(command + " -f json")).readAll();
  }
}
