package dev.funes.gateway.webhook;

import dev.funes.gateway.AllowedUrls;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.Notification;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends requests to allowed URLs only, without a proxy and without following redirects.
 * Thread-safe.
 */
final class WebhookClient implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(WebhookClient.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(15);
  private static final int TOO_MANY_REQUESTS = 429;

  enum Result {
    ACCEPTED,
    /** A later attempt may succeed. */
    FAILED,
    REJECTED
  }

  private final AllowedUrls allowed;
  private final WebhookMeters meters;

  // Guarded by this. The client has a thread, so a node without URLs does not create it.
  private @Nullable HttpClient client;
  private boolean closed;

  WebhookClient(AllowedUrls allowed, WebhookMeters meters) {
    this.allowed = allowed;
    this.meters = meters;
  }

  boolean allows(String url) {
    try {
      var _ = allowed.require(url);
      return true;
    } catch (GatewayException denied) {
      return false;
    }
  }

  /** Blocks until the response has ended. Throws ACCESS_DENIED if the URL is not allowed. */
  Result post(String url, Notification.Post post) throws InterruptedException {
    URI target = allowed.require(url);
    var request =
        HttpRequest.newBuilder(target)
            .header("User-Agent", "Funes")
            .POST(HttpRequest.BodyPublishers.ofByteArray(post.body()));
    post.headers().forEach(request::header);
    var response = client().sendAsync(request.build(), HttpResponse.BodyHandlers.discarding());
    Result result;
    try {
      int status = response.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS).statusCode();
      result =
          status / 100 == 2
              ? Result.ACCEPTED
              : status >= 500 || status == TOO_MANY_REQUESTS ? Result.FAILED : Result.REJECTED;
    } catch (ExecutionException | TimeoutException e) {
      LOG.debug(
          "no response from {}: {}", target.getAuthority(), GatewayException.shown(e.toString()));
      result = Result.FAILED;
    } finally {
      response.cancel(true);
    }
    meters.count(result);
    return result;
  }

  @Override
  public synchronized void close() {
    closed = true;
    if (client != null) {
      client.shutdownNow();
    }
  }

  private synchronized HttpClient client() throws InterruptedException {
    if (closed) {
      throw new InterruptedException("this node is shutting down");
    }
    if (client == null) {
      client =
          HttpClient.newBuilder()
              .version(HttpClient.Version.HTTP_1_1)
              .followRedirects(HttpClient.Redirect.NEVER)
              .proxy(HttpClient.Builder.NO_PROXY)
              .connectTimeout(TIMEOUT)
              .build();
    }
    return client;
  }
}
