package dev.funes.cli.mirror;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.InputFiles;
import dev.funes.cli.format.TextInput;
import dev.funes.client.MirrorInfo;
import dev.funes.mirror.KafkaSource;
import dev.funes.mirror.MirrorTarget;
import dev.funes.mirror.RegistrySource;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that select a source and its topics. */
final class MirrorSourceOptions {
  static final Duration TIMEOUT = Duration.ofSeconds(30);

  private static final int FILE_BYTES_MAX = 1 << 20;

  /** Leaves out the topics that brokers and nodes keep for themselves. */
  private static final String USER_TOPICS =
      "(?!__|funes\\.inbox\\.|exchange\\.([^.]*\\.)?amq\\.).*";

  @Option(
      names = "--from-kafka",
      paramLabel = "HOST:PORT",
      description = "The Kafka addresses of the source, separated by commas.")
  private @Nullable String address;

  @Option(
      names = "--source-config",
      paramLabel = "FILE",
      description = "A properties file for Kafka's clients, such as for TLS and SASL.")
  private @Nullable Path file;

  @Option(
      names = "--topics",
      paramLabel = "PATTERN",
      description = "A regular expression for whole topic names. Default: all but internal topics.")
  private @Nullable String topics;

  private @Nullable Map<String, String> properties;

  boolean hasAddress() {
    return address != null;
  }

  Pattern topics() {
    try {
      return Pattern.compile(topics == null ? USER_TOPICS : topics);
    } catch (PatternSyntaxException e) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "--topics must be a regular expression: brackets must be paired, and .* matches any text,"
              + " as in 'orders|audit.*'",
          null,
          e);
    }
  }

  /** Returns the selected mirrors, of which there must be one. */
  List<MirrorInfo> mirrors(MirrorTarget target) {
    List<MirrorInfo> mirrors =
        topics == null ? target.admin().mirrors().list() : target.mirrors(topics());
    if (mirrors.isEmpty()) {
      throw new CommandFailure(
          ExitCode.NOT_FOUND,
          topics == null ? "the cluster has no mirror" : "no mirror matches --topics");
    }
    return mirrors;
  }

  KafkaSource open(ConnectionOptions connection) throws IOException {
    if (address == null) {
      throw new CommandFailure(ExitCode.USAGE, "--from-kafka is required");
    }
    return new KafkaSource(address, properties(), connection.timeout(TIMEOUT));
  }

  @Nullable RegistrySource openRegistry(@Nullable URI url, ConnectionOptions connection)
      throws IOException {
    return url == null ? null : new RegistrySource(url, properties(), connection.timeout(TIMEOUT));
  }

  private Map<String, String> properties() throws IOException {
    if (properties == null) { // Only once, because the file may be a pipe.
      properties = file == null ? Map.of() : read(file);
    }
    return properties;
  }

  static Map<String, String> read(Path file) throws IOException {
    Properties loaded = new Properties();
    try (InputStream in = new TextInput(InputFiles.open(file), TextInput.Content.JSON)) {
      byte[] bytes = in.readNBytes(FILE_BYTES_MAX + 1);
      if (bytes.length > FILE_BYTES_MAX) {
        throw new IllegalArgumentException("the file exceeds 1 MiB");
      }
      // Spaces after a backslash would end a continued line, and cannot be seen in an editor.
      loaded.load(
          new StringReader(
              decode(bytes).lines().map(String::stripTrailing).collect(Collectors.joining("\n"))));
    } catch (IllegalArgumentException e) {
      throw new CommandFailure(
          ExitCode.USAGE, "cannot read " + file + ": " + e.getMessage(), null, e);
    }
    return loaded.stringPropertyNames().stream()
        .collect(Collectors.toMap(key -> key, loaded::getProperty));
  }

  /** Editors save UTF-8, whereas Kafka's tools expect Latin-1. */
  private static String decode(byte[] bytes) {
    try {
      return UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
    } catch (CharacterCodingException e) {
      return new String(bytes, ISO_8859_1);
    }
  }
}
