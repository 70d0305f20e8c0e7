package dev.funes.gateway.transientqueue;

import dev.funes.broker.Broker;
import dev.funes.cluster.NodeId;
import dev.funes.concurrent.Futures;
import dev.funes.proto.v1.FindSubscribersRequest;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Where the messages of a transient queue are sent.
 *
 * @param id 128 random bits, so it cannot be guessed and no earlier message names it
 */
public record TransientQueueAddress(int node, String id) {
  /** The start of every direct reply-to address. */
  public static final String REPLY_PREFIX = "amq.rabbitmq.reply-to.";

  private static final Pattern REPLY_NAME =
      Pattern.compile(Pattern.quote(REPLY_PREFIX) + "([0-9]{1,10})\\.([A-Za-z0-9_-]{22})");
  private static final SecureRandom RANDOM = new SecureRandom();

  /** Returns null if no queue can have this reply address. */
  public static @Nullable TransientQueueAddress ofReplyName(String name) {
    Matcher parts = REPLY_NAME.matcher(name);
    return parts.matches() && Long.parseLong(parts.group(1)) <= Integer.MAX_VALUE
        ? new TransientQueueAddress(Integer.parseInt(parts.group(1)), parts.group(2))
        : null;
  }

  /** The routing key that reaches the queue from any node, without a catalog entry. */
  public String replyName() {
    return REPLY_PREFIX + node + "." + id;
  }

  /** Asks the queue's node. Fails if that does not respond. */
  public CompletableFuture<Boolean> isOpen(Broker broker) {
    var request = FindSubscribersRequest.newBuilder().setTransientQueueId(id).build();
    return Futures.call(() -> broker.holders().findSubscribers(new NodeId(node), request))
        .thenApply(response -> !response.getSubscribedList().contains(false));
  }

  static String randomId() {
    byte[] bits = new byte[16];
    RANDOM.nextBytes(bits);
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bits);
  }
}
