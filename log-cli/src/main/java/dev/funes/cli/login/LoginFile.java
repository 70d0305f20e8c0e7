package dev.funes.cli.login;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.Hints;
import dev.funes.cli.common.PrivateFiles;
import dev.funes.cli.common.ProfileFile;
import dev.funes.cli.format.JsonStreams;
import dev.funes.security.device.IssuedTokens;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.StringWriter;
import java.net.URLEncoder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** The file with the login of one profile. Errors never quote it. Thread-safe. */
final class LoginFile {
  private static final int BYTES_MAX = 4 << 20;
  private static final long LOCK_POLL_MILLIS = 20;
  private static final Set<PosixFilePermission> SHARED =
      Set.of(PosixFilePermission.GROUP_READ, PosixFilePermission.OTHERS_READ);

  /** A file lock excludes only other processes, and closing any channel to the file releases it. */
  private static final ReentrantLock IN_PROCESS = new ReentrantLock();

  /** Longer than the requests of a refresh may take. */
  static final Duration LOCK_WAIT = Duration.ofSeconds(60);

  private final String profile;
  private final Path file;

  /** What runs under the lock. */
  @FunctionalInterface
  interface Change<T> {
    T run() throws IOException;
  }

  LoginFile(ProfileFile profiles, String profile) {
    this.profile = profile;
    this.file = Path.of(profiles.path() + ".logins", URLEncoder.encode(profile, UTF_8) + ".json");
  }

  String profile() {
    return profile;
  }

  /** The end of a message about a login that cannot be used. */
  String remedy() {
    return "; run 'funes login --profile " + Hints.quoted(profile) + "'";
  }

  boolean exists() {
    return Files.exists(file);
  }

  /** Needs no lock, because the file is replaced atomically. Returns null without a login. */
  @Nullable SavedLogin read() throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      if (!Collections.disjoint(Files.getPosixFilePermissions(file), SHARED)) {
        throw new CommandFailure(
            ExitCode.FAILED,
            file + " contains tokens that other users can read; restrict it with 'chmod 600'");
      }
      return parse(in.readNBytes(BYTES_MAX));
    } catch (NoSuchFileException _) {
      return null;
    } catch (JsonProcessingException | IllegalArgumentException _) {
      throw new CommandFailure(ExitCode.FAILED, file + " is damaged" + remedy());
    }
  }

  /** Excludes the changes of all other commands. */
  <T> T locked(Duration waitMax, Change<T> change) throws IOException {
    long deadline = System.nanoTime() + waitMax.toNanos();
    PrivateFiles.createDirectories(PrivateFiles.directoryOf(file));
    Path lock = Path.of(file + ".lock");
    try {
      if (IN_PROCESS.tryLock(waitMax.toNanos(), TimeUnit.NANOSECONDS)) {
        try (FileChannel channel =
            FileChannel.open(lock, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
          do {
            if (channel.tryLock() != null) {
              return change.run();
            }
            Thread.sleep(LOCK_POLL_MILLIS);
          } while (System.nanoTime() - deadline < 0);
        } finally {
          IN_PROCESS.unlock();
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting for " + lock);
    }
    throw new CommandFailure(
        ExitCode.CONFLICT, "another funes command holds " + lock + "; it may be suspended");
  }

  /** The caller holds the lock. */
  void delete() throws IOException {
    Files.deleteIfExists(file);
  }

  /** The caller holds the lock. */
  void write(SavedLogin login) throws IOException {
    StringWriter text = new StringWriter();
    try (JsonGenerator json = JsonStreams.FACTORY.createGenerator(text).useDefaultPrettyPrinter()) {
      json.writeStartObject();
      json.writeStringField("server", login.recipient().servers());
      json.writeStringField("tls-ca", login.recipient().ca());
      json.writeStringField("issuer", login.provider().issuer());
      json.writeStringField("client-id", login.provider().clientId());
      json.writeStringField("scope", String.join(" ", login.provider().scopes()));
      json.writeStringField("issuer-ca", login.provider().ca());
      json.writeStringField("access-token", login.tokens().accessToken());
      if (login.tokens().refreshToken() != null) {
        json.writeStringField("refresh-token", login.tokens().refreshToken());
      }
      json.writeNumberField("issued-millis", login.tokens().issuedMillis());
      json.writeNumberField("expires-millis", login.tokens().expiresMillis());
      json.writeEndObject();
    }
    PrivateFiles.write(file, text + "\n");
  }

  private static SavedLogin parse(byte[] bytes) throws IOException {
    Map<String, String> fields = new HashMap<>();
    try (JsonParser json = JsonStreams.FACTORY.createParser(bytes)) {
      if (json.nextToken() == JsonToken.START_OBJECT) {
        for (String key; (key = json.nextFieldName()) != null; json.skipChildren()) {
          json.nextToken();
          fields.put(key, json.getText());
        }
      }
    }
    String scope = required(fields, "scope");
    return new SavedLogin(
        new SavedLogin.Recipient(required(fields, "server"), required(fields, "tls-ca")),
        new Provider(
            required(fields, "issuer"),
            required(fields, "client-id"),
            scope.isEmpty() ? List.of() : List.of(scope.split(" ", -1)),
            required(fields, "issuer-ca")),
        new IssuedTokens(
            required(fields, "access-token"),
            fields.get("refresh-token"),
            Long.parseLong(required(fields, "issued-millis")),
            Long.parseLong(required(fields, "expires-millis"))));
  }

  private static String required(Map<String, String> fields, String key) {
    String value = fields.get(key);
    if (value == null) {
      throw new IllegalArgumentException(key + " is missing");
    }
    return value;
  }
}
