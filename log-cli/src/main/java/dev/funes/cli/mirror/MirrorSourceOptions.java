package dev.funes.cli.mirror;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.InputFiles;
import dev.funes.cli.common.Terminal;
import dev.funes.client.MirrorInfo;
import dev.funes.mirror.KafkaSource;
import dev.funes.mirror.MirrorScope;
import dev.funes.mirror.MirrorTarget;
import dev.funes.mirror.RegistrySource;
import dev.funes.mirror.TopicSelection;
import dev.funes.utf8.NotUtf8Exception;
import dev.funes.utf8.Utf8Text;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that select a source and its parts. */
final class MirrorSourceOptions {
  static final Duration TIMEOUT = Duration.ofSeconds(30);

  private static final int FILE_BYTES_MAX = 1 << 20;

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
      description =
          "Regular expressions for whole topic names, separated by commas. Default: all but internal topics.")
  private @Nullable String topics;

  @Option(
      names = "--exclude-topic",
      paramLabel = "TOPIC",
      description = "Leave out this topic. Repeatable.")
  private List<String> excludedTopics = new ArrayList<>();

  @Option(
      names = "--exclude-group",
      paramLabel = "GROUP",
      description = "Neither copy nor check this group, named as in the output. Repeatable.")
  private List<String> excludedGroups = new ArrayList<>();

  @Mixin private RegistryOption schemas = new RegistryOption();
  @Mixin private AccessRuleOptions rules = new AccessRuleOptions();

  boolean hasAddress() {
    return address != null;
  }

  TopicSelection topics() {
    try {
      return new TopicSelection(topics, excludedTopics);
    } catch (IllegalArgumentException e) {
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
        target.admin().mirrors().list().stream().filter(topics()::selects).toList();
    if (mirrors.isEmpty()) {
      throw new CommandFailure(
          ExitCode.NOT_FOUND,
          topics == null ? "the cluster has no mirror" : "no mirror matches --topics");
    }
    return mirrors;
  }

  /** Connects to the source. */
  MirrorScope open(ConnectionOptions connection, MirrorTarget target) throws IOException {
    if (address == null) {
      throw new CommandFailure(ExitCode.USAGE, "--from-kafka is required");
    }
    TopicSelection selection = topics();
    Map<String, String> properties = file == null ? Map.of() : read(file);
    Duration timeout = connection.timeout(TIMEOUT);
    RegistrySource registry = schemas.open(properties, timeout);
    try {
      return new MirrorScope(
          new KafkaSource(address, properties, timeout),
          registry,
          target,
          selection,
          this::excludesGroup,
          rules.selection());
    } catch (RuntimeException e) {
      if (registry != null) {
        registry.close();
      }
      throw e;
    }
  }

  private boolean excludesGroup(String name) {
    return excludedGroups.contains(name) || excludedGroups.contains(Terminal.printable(name));
  }

  static Map<String, String> read(Path file) throws IOException {
    Properties loaded = new Properties();
    try (InputStream in = InputFiles.open(file)) {
      byte[] bytes = in.readNBytes(FILE_BYTES_MAX + 1);
      if (bytes.length > FILE_BYTES_MAX) {
        throw new IllegalArgumentException("the file exceeds 1 MiB");
      }
      // Spaces after a backslash would end a continued line, and cannot be seen in an editor.
      loaded.load(
          new StringReader(
              Utf8Text.decode(bytes)
                  .lines()
                  .map(String::stripTrailing)
                  .collect(Collectors.joining("\n"))));
    } catch (NotUtf8Exception e) {
      throw new CommandFailure(ExitCode.USAGE, file + " " + e.getMessage());
    } catch (IllegalArgumentException e) {
      throw new CommandFailure(
          ExitCode.USAGE, "cannot read " + file + ": " + e.getMessage(), null, e);
    }
    return loaded.stringPropertyNames().stream()
        .collect(Collectors.toMap(key -> key, loaded::getProperty));
  }
}
