package dev.funes.cli.common;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import dev.funes.cli.format.JsonStreams;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The JSON file that stores a user's profiles. Errors never quote it, as it can hold passwords. */
public final class ProfileFile {
  /** The environment variable that overrides the location. */
  public static final String VARIABLE = "FUNES_PROFILES_FILE";

  private static final int BYTES_MAX = 1 << 20;
  private static final Set<PosixFilePermission> SHARED =
      Set.of(PosixFilePermission.GROUP_READ, PosixFilePermission.OTHERS_READ);

  private final @Nullable Path file;

  public ProfileFile(@Nullable Path file) {
    this.file = file;
  }

  /** Finds the file through FUNES_PROFILES_FILE, XDG_CONFIG_HOME or HOME, in that order. */
  public static ProfileFile of(Map<String, String> environment) {
    String explicit = environment.getOrDefault(VARIABLE, "");
    String xdg = environment.getOrDefault("XDG_CONFIG_HOME", "");
    String home = environment.getOrDefault("HOME", "");
    if (!explicit.isEmpty()) {
      return new ProfileFile(Path.of(explicit));
    }
    String directory = xdg.startsWith("/") ? xdg : home.isEmpty() ? null : home + "/.config";
    return new ProfileFile(directory == null ? null : Path.of(directory, "funes", "profiles.json"));
  }

  public Path path() {
    if (file == null) {
      throw new CommandFailure(
          ExitCode.FAILED, "there is no place for profiles: set HOME or " + VARIABLE);
    }
    return file;
  }

  /** A missing or empty file has no profiles. */
  public Profiles read() {
    if (file == null || !Files.exists(file)) {
      return Profiles.NONE;
    }
    try (InputStream in = InputFiles.open(file)) {
      byte[] bytes = in.readNBytes(BYTES_MAX + 1);
      if (bytes.length > BYTES_MAX) {
        throw new CommandFailure(ExitCode.USAGE, file + " is larger than the limit of 1 MiB");
      }
      Profiles profiles = parse(bytes);
      requirePrivate(profiles);
      return profiles;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Applies a change atomically. A lock file keeps concurrent commands from losing changes. */
  public Profiles update(UnaryOperator<Profiles> change) throws IOException {
    var _ = change.apply(read()); // A rejected change creates no file or directory.
    Path target = Files.exists(path()) ? path().toRealPath() : path();
    PrivateFiles.createDirectories(PrivateFiles.directoryOf(target));
    Path lockFile = target.resolveSibling("." + target.getFileName() + ".lock");
    try (FileChannel channel =
            FileChannel.open(lockFile, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        FileLock _ = channel.lock()) {
      Profiles changed = change.apply(read());
      PrivateFiles.write(target, format(changed));
      return changed;
    }
  }

  private void requirePrivate(Profiles profiles) throws IOException {
    List<ConnectionSetting> secrets =
        List.of(ConnectionSetting.AUTH_PASSWORD, ConnectionSetting.AUTH_TOKEN);
    if (profiles.byName().values().stream().anyMatch(profile -> profile.hasAny(secrets))
        && !Collections.disjoint(Files.getPosixFilePermissions(path()), SHARED)) {
      throw new CommandFailure(
          ExitCode.FAILED,
          path() + " contains a password that other users can read; restrict it with 'chmod 600'");
    }
  }

  private Profiles parse(byte[] bytes) throws IOException {
    SortedMap<String, ConnectionSettings> byName = new TreeMap<>();
    String defaultName = null;
    try (JsonParser json = JsonStreams.FACTORY.createParser(bytes)) {
      json.enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION);
      if (json.nextToken() == null) {
        return Profiles.NONE;
      }
      expect(json.isExpectedStartObjectToken(), json, "expected an object");
      for (String key; (key = json.nextFieldName()) != null; ) {
        if (key.equals("default")) {
          defaultName = text(json);
          continue;
        }
        expect(key.equals("profiles"), json, "expected \"default\" or \"profiles\"");
        expect(json.nextToken() == JsonToken.START_OBJECT, json, "expected an object");
        for (String name; (name = json.nextFieldName()) != null; ) {
          byName.put(name, ConnectionSettings.ofProfile(name, profile(json)));
        }
      }
      expect(json.nextToken() == null, json, "expected the end of the file");
    } catch (JsonProcessingException e) {
      int line = e.getLocation() == null ? 1 : e.getLocation().getLineNr();
      throw invalid(line, "is not valid JSON, or repeats a key");
    }
    return new Profiles(byName, defaultName);
  }

  private Map<ConnectionSetting, String> profile(JsonParser json) throws IOException {
    expect(json.nextToken() == JsonToken.START_OBJECT, json, "expected an object");
    Map<ConnectionSetting, String> values = new EnumMap<>(ConnectionSetting.class);
    for (String key; (key = json.nextFieldName()) != null; ) {
      ConnectionSetting setting =
          ConnectionSetting.ofKey(key)
              .orElseThrow(() -> invalid(json.currentLocation().getLineNr(), "unknown setting"));
      String value = text(json);
      boolean isRelative = setting.isFile() && !value.startsWith("/");
      values.put(setting, isRelative ? PrivateFiles.directoryOf(path()) + "/" + value : value);
    }
    expect(values.containsKey(ConnectionSetting.SERVER), json, "the profile has no \"server\"");
    return values;
  }

  private String text(JsonParser json) throws IOException {
    JsonToken token = json.nextToken();
    expect(token == JsonToken.VALUE_STRING || token.isBoolean(), json, "expected a string");
    return json.getText();
  }

  private void expect(boolean condition, JsonParser json, String problem) {
    if (!condition) {
      throw invalid(json.currentLocation().getLineNr(), problem);
    }
  }

  private CommandFailure invalid(int line, String problem) {
    return new CommandFailure(ExitCode.USAGE, "%s:%d: %s".formatted(path(), line, problem));
  }

  private static String format(Profiles profiles) throws IOException {
    StringWriter text = new StringWriter();
    try (JsonGenerator json = JsonStreams.FACTORY.createGenerator(text).useDefaultPrettyPrinter()) {
      json.writeStartObject();
      if (profiles.defaultName() != null) {
        json.writeStringField("default", profiles.defaultName());
      }
      json.writeObjectFieldStart("profiles");
      for (Map.Entry<String, ConnectionSettings> profile : profiles.byName().entrySet()) {
        json.writeObjectFieldStart(profile.getKey());
        for (Map.Entry<ConnectionSetting, String> value : profile.getValue().values().entrySet()) {
          json.writeStringField(value.getKey().key(), value.getValue());
        }
        json.writeEndObject();
      }
      json.writeEndObject();
      json.writeEndObject();
    }
    return text + "\n";
  }
}
