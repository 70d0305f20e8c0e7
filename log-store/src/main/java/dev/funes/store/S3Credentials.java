package dev.funes.store;

import dev.funes.utf8.NotUtf8Exception;
import dev.funes.utf8.Utf8Text;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.core.exception.SdkClientException;

/**
 * Reads credentials from files or the environment, and from nowhere else. The files are read for
 * every request, so keys can be rotated without a restart.
 */
final class S3Credentials implements AwsCredentialsProvider {
  private static final int FILE_BYTES_MAX = 64 << 10;

  private final StoreSettings.S3 settings;
  private final Function<String, @Nullable String> environment;

  S3Credentials(StoreSettings.S3 settings, Function<String, @Nullable String> environment) {
    this.settings = settings;
    this.environment = environment;
  }

  @Override
  public AwsCredentials resolveCredentials() {
    String id = read(settings.accessKeyIdFile(), "AWS_ACCESS_KEY_ID", "access-key-id-file");
    Path secretFile = settings.secretAccessKeyFile();
    String secret = read(secretFile, "AWS_SECRET_ACCESS_KEY", "secret-access-key-file");
    String token = secretFile == null ? environment.apply("AWS_SESSION_TOKEN") : null;
    return token == null || token.isBlank()
        ? AwsBasicCredentials.create(id, secret)
        : AwsSessionCredentials.create(id, secret, token.strip());
  }

  private String read(@Nullable Path file, String variable, String setting) {
    String text = file == null ? environment.apply(variable) : content(file);
    if (text == null) {
      throw SdkClientException.create(
          "no credentials; set " + variable + " or " + setting + ", or use a web identity");
    }
    String value = text.strip();
    if (!value.matches("[!-~]{1,1024}")) {
      throw SdkClientException.create(
          (file == null ? variable : file) + " must hold only the key, as one line of ASCII text");
    }
    return value;
  }

  static String content(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      return Utf8Text.decode(in.readNBytes(FILE_BYTES_MAX));
    } catch (NotUtf8Exception e) {
      throw SdkClientException.create(file + " " + e.getMessage());
    } catch (IOException e) {
      String reason = Files.exists(file) ? "it cannot be read" : "no such file";
      throw SdkClientException.create("no credentials in " + file + ": " + reason);
    }
  }
}
