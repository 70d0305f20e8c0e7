package dev.funes.security.token;

import dev.funes.security.tls.Authorities;
import dev.funes.security.tls.Pem;
import dev.funes.security.tls.TlsFileException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;

/** Downloads a key set, within limits of time and size. It follows no redirect. Thread-safe. */
record JwksClient(JwksUrl url, Duration timeout) {
  private static final int OK = 200;

  /** Blocks. Downloads are rare, so each has its own connection and reads the CA file again. */
  String download() throws KeySetException {
    HttpRequest request =
        HttpRequest.newBuilder(url.uri())
            .header("Accept", "application/jwk-set+json, application/json")
            .build();
    HttpClient client = newClient();
    try {
      HttpResponse<byte[]> response =
          client
              .sendAsync(
                  request, BodyHandlers.limiting(BodyHandlers.ofByteArray(), KeySets.BYTES_MAX))
              .get(timeout.toMillis(), TimeUnit.MILLISECONDS);
      if (response.statusCode() != OK) {
        boolean redirects = response.headers().firstValue("Location").isPresent();
        throw new KeySetException(
            "responded with HTTP "
                + response.statusCode()
                + (redirects ? "; configure the URL that it redirects to" : ""));
      }
      return KeySets.decode(response.body());
    } catch (ExecutionException e) {
      throw new KeySetException(explain(Objects.requireNonNullElse(e.getCause(), e)));
    } catch (TimeoutException e) {
      throw new KeySetException("did not respond within " + timeout.toMillis() + " ms");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new KeySetException("was not read because of an interrupt");
    } finally {
      client.shutdownNow();
    }
  }

  private HttpClient newClient() throws KeySetException {
    HttpClient.Builder builder = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
    try {
      if (url.ca() != null) {
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(null, new TrustManager[] {Authorities.trusting(Pem.certificates(url.ca()))}, null);
        builder.sslContext(tls);
      }
      return builder.build();
    } catch (GeneralSecurityException | TlsFileException | UncheckedIOException e) {
      throw new KeySetException(explain(e));
    }
  }

  private static String explain(Throwable failure) {
    return switch (failure) {
      case ConnectException _ -> "cannot be reached";
      case SSLException _ ->
          "failed the TLS handshake; check jwks-ca: " + Authorities.reason(failure);
      default -> "cannot be read: " + failure.getMessage();
    };
  }
}
