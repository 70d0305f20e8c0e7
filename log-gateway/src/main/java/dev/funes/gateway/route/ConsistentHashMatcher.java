package dev.funes.gateway.route;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.gateway.AmqpHeader;
import dev.funes.gateway.BindingRules;
import dev.funes.proto.v1.Exchange;
import dev.funes.proto.v1.StoredBinding;
import dev.funes.record.Header;
import dev.funes.record.MessageHeaders;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Gives each message to one binding, by weighted rendezvous hashing. A binding's key is its weight.
 * Every node and every release must choose the same binding, so the hash function cannot change.
 */
final class ConsistentHashMatcher implements BindingMatcher {
  private static final long FNV_OFFSET = 0xcbf29ce484222325L;
  private static final long FNV_PRIME = 0x100000001b3L;

  private record Candidate(long seed, int weight) {}

  private final Exchange exchange;
  private final Map<StoredBinding, Candidate> candidates = new ConcurrentHashMap<>();

  ConsistentHashMatcher(Exchange exchange) {
    this.exchange = exchange;
  }

  @Override
  public void add(StoredBinding stored) {
    long seed = hash(stored.getBinding().getResource().getBytes(UTF_8));
    candidates.put(
        stored, new Candidate(seed, BindingRules.weight(stored.getBinding().getRoutingKey())));
  }

  @Override
  public void remove(StoredBinding binding) {
    candidates.remove(binding);
  }

  @Override
  public void match(
      List<String> routingKeys, List<Header> headers, Consumer<StoredBinding> matched) {
    byte[] hashed = hashedValue(routingKeys.getFirst(), headers);
    long key = hash(hashed == null ? new byte[0] : hashed);
    StoredBinding best = null;
    double bestScore = 0;
    for (var each : candidates.entrySet()) {
      double uniform = ((mix(key + each.getValue().seed) >>> 12) + 0.5) * 0x1p-52;
      double score = each.getValue().weight / -StrictMath.log(uniform);
      if (score > bestScore) {
        best = each.getKey();
        bestScore = score;
      }
    }
    if (best != null) {
      matched.accept(best);
    }
  }

  private byte @Nullable [] hashedValue(String routingKey, List<Header> headers) {
    if (exchange.hasHashHeader()) {
      return MessageHeaders.value(headers, exchange.getHashHeader());
    }
    return switch (exchange.getHashProperty()) {
      case "message_id" -> MessageHeaders.value(headers, MessageHeaders.MESSAGE_ID);
      case "correlation_id" -> MessageHeaders.value(headers, MessageHeaders.CORRELATION_ID);
      case "timestamp" -> AmqpHeader.of(headers).property("timestamp");
      default -> routingKey.getBytes(UTF_8);
    };
  }

  private static long hash(byte[] bytes) {
    long hash = FNV_OFFSET;
    for (byte each : bytes) {
      hash = (hash ^ (each & 0xff)) * FNV_PRIME;
    }
    return mix(hash);
  }

  /** The finalizer of SplitMix64. */
  private static long mix(long value) {
    long mixed = (value ^ (value >>> 30)) * 0xbf58476d1ce4e5b9L;
    mixed = (mixed ^ (mixed >>> 27)) * 0x94d049bb133111ebL;
    return mixed ^ (mixed >>> 31);
  }
}
