package dev.funes.store;

import dev.funes.store.StoreSettings.WebIdentity;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.services.sts.StsClient;
import software.amazon.awssdk.services.sts.auth.StsAssumeRoleWithWebIdentityCredentialsProvider;
import software.amazon.awssdk.services.sts.model.AssumeRoleWithWebIdentityRequest;

/**
 * Exchanges a token for temporary credentials at STS. The SDK caches and renews them. The token
 * file is read for every exchange, because its platform rotates it. Thread-safe.
 */
final class WebIdentityCredentials implements AwsCredentialsProvider {
  private static final String TOKEN_VARIABLE = "AWS_WEB_IDENTITY_TOKEN_FILE";
  private static final int TOKEN_LENGTH_MAX = 20_000;

  private final StoreSettings.S3 store;
  private final WebIdentity identity;
  private final Function<String, @Nullable String> environment;
  private @Nullable StsClient client;
  private @Nullable StsAssumeRoleWithWebIdentityCredentialsProvider cache;

  WebIdentityCredentials(StoreSettings.S3 store, Function<String, @Nullable String> environment) {
    this.store = store;
    this.identity = store.webIdentity();
    this.environment = environment;
  }

  /** Settings take precedence over variables, and among variables an access key does. */
  static boolean isSelected(
      StoreSettings.S3 store, Function<String, @Nullable String> environment) {
    if (store.accessKeyIdFile() != null || store.secretAccessKeyFile() != null) {
      return false;
    }
    return store.webIdentity().roleArn() != null
        || store.webIdentity().tokenFile() != null
        || (value(environment, TOKEN_VARIABLE).isPresent()
            && value(environment, "AWS_ACCESS_KEY_ID").isEmpty());
  }

  @Override
  public AwsCredentials resolveCredentials() {
    try {
      return cache().resolveCredentials();
    } catch (RuntimeException e) {
      // The cause is dropped, because the response may quote the token.
      throw SdkClientException.create(
          "no credentials for the web identity: " + AwsClients.reason("STS", e));
    }
  }

  synchronized void close() {
    if (cache != null) {
      cache.close();
    }
    if (client != null) {
      client.close();
    }
  }

  /** Built on first use, so that a wrong variable fails calls of the store and not the node. */
  private synchronized AwsCredentialsProvider cache() {
    if (cache == null) {
      Duration timeout = Duration.ofMillis(store.timeoutMillis()).dividedBy(2);
      client =
          AwsClients.build(
              StsClient.builder(),
              store.region(),
              endpoint(),
              AnonymousCredentialsProvider.create(),
              timeout);
      cache =
          StsAssumeRoleWithWebIdentityCredentialsProvider.builder()
              .stsClient(client)
              .refreshRequest(this::request)
              .build();
    }
    return cache;
  }

  /** Returns null for Amazon's, which must not get a token that is meant for another server. */
  private @Nullable URI endpoint() {
    Optional<URI> endpoint =
        setting(identity.stsEndpoint(), "AWS_ENDPOINT_URL_STS", StoreSettings.S3::parseEndpoint);
    if (endpoint.isEmpty() && store.endpoint() != null) {
      throw SdkClientException.create("with an endpoint, set AWS_ENDPOINT_URL_STS or sts-endpoint");
    }
    return endpoint.orElse(null);
  }

  private AssumeRoleWithWebIdentityRequest request() {
    String role =
        setting(identity.roleArn(), "AWS_ROLE_ARN", WebIdentity::parseRoleArn)
            .orElseThrow(() -> SdkClientException.create("set AWS_ROLE_ARN or role-arn"));
    return AssumeRoleWithWebIdentityRequest.builder()
        .roleArn(role)
        .roleSessionName(value(environment, "AWS_ROLE_SESSION_NAME").orElse("funes"))
        .webIdentityToken(token())
        .build();
  }

  private String token() {
    Path file =
        setting(identity.tokenFile(), TOKEN_VARIABLE, Path::of)
            .orElseThrow(() ->
                SdkClientException.create("set " + TOKEN_VARIABLE + " or web-identity-token-file"));
    String token = S3Credentials.content(file).strip();
    if (token.length() > TOKEN_LENGTH_MAX || !token.matches("[!-~]+")) {
      throw SdkClientException.create(
          "%s must hold only the token, as one line of up to %d ASCII characters"
              .formatted(file, TOKEN_LENGTH_MAX));
    }
    return token;
  }

  private <T> Optional<T> setting(
      @Nullable T configured, String variable, Function<String, T> parser) {
    try {
      return configured != null
          ? Optional.of(configured)
          : value(environment, variable).map(parser);
    } catch (IllegalArgumentException e) {
      throw SdkClientException.create(variable + " " + e.getMessage());
    }
  }

  private static Optional<String> value(
      Function<String, @Nullable String> environment, String variable) {
    return Optional.ofNullable(environment.apply(variable))
        .map(String::strip)
        .filter(text -> !text.isEmpty());
  }
}
