package dev.funes.security.token;

import com.nimbusds.oauth2.sdk.http.HTTPRequestSender;
import com.nimbusds.oauth2.sdk.http.HTTPResponse;
import com.nimbusds.oauth2.sdk.http.ReadOnlyHTTPRequest;
import dev.funes.security.tls.Authorities;
import dev.funes.security.tls.Pem;
import dev.funes.security.tls.TlsFileException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests to an identity provider, within limits of time and size that the client of Nimbus'
 * SDK lacks. It follows no redirect. Thread-safe.
 *
 * @param authorities those of the provider's certificate; none for those of the JVM
 */
public record ProviderHttp(Supplier<List<X509Certificate>> authorities, Duration timeout)
    implements HTTPRequestSender {
  private static final int RESPONSE_BYTES_MAX = 256 << 10;

  /** Trusts the authorities in a file, or those of the JVM if it is null. */
  public ProviderHttp(@Nullable Path ca, Duration timeout) {
    this(() -> ca == null ? List.of() : Pem.certificates(ca), timeout);
  }

  @Override
  public HTTPResponse send(ReadOnlyHTTPRequest request) throws IOException {
    String body = request.getBody();
    HttpRequest.Builder builder =
        HttpRequest.newBuilder(request.getURI())
            .method(
                request.getMethod().name(),
                body == null ? BodyPublishers.noBody() : BodyPublishers.ofString(body));
    request
        .getHeaderMap()
        .forEach((name, values) -> values.forEach(value -> builder.header(name, value)));
    builder.setHeader("Accept", "application/json");
    return convert(send(builder.build(), BodyHandlers.ofString(), RESPONSE_BYTES_MAX));
  }

  /**
   * Blocks. Requests are rare, so each has its own connection and reads the CA file again.
   *
   * @throws IOException with a message that continues the provider's name
   */
  <T> HttpResponse<T> send(HttpRequest request, BodyHandler<T> body, int bytesMax)
      throws IOException {
    HttpClient client = newClient();
    try {
      return client
          .sendAsync(request, BodyHandlers.limiting(body, bytesMax))
          .get(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      throw explained(Objects.requireNonNullElse(e.getCause(), e));
    } catch (TimeoutException e) {
      throw new IOException("did not respond within " + timeout.toMillis() + " ms", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("was not read because of an interrupt", e);
    } finally {
      client.shutdownNow();
    }
  }

  private static HTTPResponse convert(HttpResponse<String> response) {
    HTTPResponse converted = new HTTPResponse(response.statusCode());
    response
        .headers()
        .map()
        .forEach((name, values) -> converted.setHeader(name, values.toArray(String[]::new)));
    converted.setBody(response.body());
    return converted;
  }

  private HttpClient newClient() throws IOException {
    HttpClient.Builder builder = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
    try {
      List<X509Certificate> trusted = authorities.get();
      if (!trusted.isEmpty()) {
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(null, new TrustManager[] {Authorities.trusting(trusted)}, null);
        builder.sslContext(tls);
      }
      return builder.build();
    } catch (GeneralSecurityException | TlsFileException | UncheckedIOException e) {
      throw explained(e);
    }
  }

  private static IOException explained(Throwable failure) {
    return new IOException(
        switch (failure) {
          case ConnectException _ -> "cannot be reached";
          case SSLException _ -> "failed the TLS handshake: " + Authorities.reason(failure);
          default -> "cannot be read: " + failure.getMessage();
        },
        failure);
  }
}
