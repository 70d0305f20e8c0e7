package dev.funes.mqtt.session;

import dev.funes.concurrent.Futures;
import dev.funes.gateway.TopicSession;
import dev.funes.gateway.TopicSubscription;
import dev.funes.mqtt.message.MqttTopicFilter;
import dev.funes.mqtt.wire.MqttException;
import dev.funes.mqtt.wire.MqttLimits;
import dev.funes.mqtt.wire.PacketProperties;
import dev.funes.mqtt.wire.ReasonCode;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttSubscribeMessage;
import io.netty.handler.codec.mqtt.MqttSubscriptionOption;
import io.netty.handler.codec.mqtt.MqttTopicSubscription;
import io.netty.handler.codec.mqtt.MqttUnsubscribeMessage;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Handles SUBSCRIBE and UNSUBSCRIBE, one packet at a time. Only the event loop calls it. */
final class MqttSubscriptions {
  private final MqttSessionContext link;
  private final TopicSession session;
  private final QueueFeeds queues;

  /** A bridge does not get its own messages back, and gets the retain flag as it was published. */
  private final boolean isBridge;

  MqttSubscriptions(
      MqttSessionContext link, TopicSession session, QueueFeeds queues, boolean isBridge) {
    this.isBridge = isBridge;
    this.link = link;
    this.session = session;
    this.queues = queues;
  }

  CompletableFuture<?> subscribe(MqttSubscribeMessage packet) {
    List<MqttTopicSubscription> requested = packet.payload().topicSubscriptions();
    requireCount(requested.size());
    MqttProperties properties = packet.idAndPropertiesVariableHeader().properties();
    int identifier =
        (int)
            PacketProperties.positive(
                properties, MqttProperties.SUBSCRIPTION_IDENTIFIER, "Subscription Identifier", 0);
    Request request = new Request(requested.size());
    for (int i = 0; i < requested.size(); i++) {
      request.add(i, requested.get(i), identifier);
    }
    return request
        .run()
        .thenRunAsync(
            () -> {
              link.output()
                  .subAck(packet.variableHeader().messageId(), request.codes, request.error);
              queues.start();
            },
            link.loop());
  }

  CompletableFuture<?> unsubscribe(MqttUnsubscribeMessage packet) {
    List<String> texts = packet.payload().topics();
    requireCount(texts.size());
    boolean[] existed = new boolean[texts.size()];
    Map<Integer, String> patterns = new LinkedHashMap<>();
    CompletableFuture<Void> done = MqttSessionContext.DONE;
    for (int i = 0; i < existed.length; i++) {
      int index = i;
      try {
        switch (MqttTopicFilter.parse(texts.get(i))) {
          case MqttTopicFilter.Plain plain -> patterns.put(i, plain.pattern());
          case MqttTopicFilter.OfQueue queue ->
              done =
                  done.thenComposeAsync(_ -> queues.unsubscribe(queue), link.loop())
                      .thenAccept(found -> existed[index] = found);
        }
      } catch (MqttException e) {
        // No subscription has an invalid filter.
      }
    }
    if (!patterns.isEmpty()) {
      done =
          done.thenCompose(_ -> session.unsubscribe(List.copyOf(patterns.values())))
              .thenAccept(found -> {
                Iterator<Boolean> results = found.iterator();
                patterns.keySet().forEach(index -> existed[index] = results.next());
              });
    }
    return done.thenRunAsync(
        () -> link.output().unsubAck(packet.variableHeader().messageId(), existed), link.loop());
  }

  private static void requireCount(int filters) {
    if (filters == 0) {
      throw ReasonCode.PROTOCOL_ERROR.error("a SUBSCRIBE or UNSUBSCRIBE must have a topic filter");
    }
    if (filters > MqttLimits.FILTERS_MAX) {
      throw ReasonCode.QUOTA_EXCEEDED.error(
          "a packet must not have more than %d topic filters, had %d"
              .formatted(MqttLimits.FILTERS_MAX, filters));
    }
  }

  /**
   * One SUBSCRIBE. The plain filters that the access rules allow are granted or rejected together.
   */
  private final class Request {
    final int[] codes;
    @Nullable MqttException error;

    private final Map<Integer, TopicSubscription> plain = new LinkedHashMap<>();
    private final Map<Integer, SharedSubscriptionOptions> ofQueues = new LinkedHashMap<>();

    Request(int filters) {
      codes = new int[filters];
    }

    void add(int index, MqttTopicSubscription requested, int identifier) {
      MqttSubscriptionOption option = requested.option();
      MqttTopicFilter filter;
      try {
        filter = MqttTopicFilter.parse(requested.topicFilter());
      } catch (MqttException e) {
        reject(List.of(index), e);
        return;
      }
      int qos = option.qos().value();
      switch (filter) {
        case MqttTopicFilter.Plain(String pattern) -> {
          codes[index] = qos;
          plain.put(
              index,
              new TopicSubscription(
                  pattern,
                  qos,
                  isBridge || option.isNoLocal(),
                  isBridge || option.isRetainAsPublished(),
                  retained(option),
                  identifier));
        }
        case MqttTopicFilter.OfQueue queue -> {
          if (option.isNoLocal()) {
            throw ReasonCode.PROTOCOL_ERROR.error(
                "a subscription to $share or $queue must not set No Local");
          }
          codes[index] = Math.min(qos, 1);
          ofQueues.put(
              index,
              new SharedSubscriptionOptions(
                  queue, codes[index], option.isRetainAsPublished(), identifier));
        }
      }
    }

    /** Plain filters come last, so that their retained messages follow the SUBACK. */
    CompletableFuture<Void> run() {
      CompletableFuture<Void> done = MqttSessionContext.DONE;
      for (var entry : ofQueues.entrySet()) {
        done =
            done.thenComposeAsync(
                _ -> noting(List.of(entry.getKey()), queues.subscribe(entry.getValue())),
                link.loop());
      }
      return done.thenCompose(_ -> subscribePlain());
    }

    private CompletableFuture<Void> subscribePlain() {
      Map<Integer, CompletableFuture<Void>> checks = new LinkedHashMap<>();
      plain.forEach((index, each) -> checks.put(index, session.authorize(each.pattern())));
      return Futures.ended(Futures.all(checks.values()))
          .thenCompose(_ -> {
            checks.forEach((index, check) -> {
              if (check.isCompletedExceptionally()) {
                plain.remove(index);
                reject(List.of(index), MqttFailures.of(check.exceptionNow()));
              }
            });
            return plain.isEmpty()
                ? MqttSessionContext.DONE
                : noting(plain.keySet(), session.subscribe(List.copyOf(plain.values())));
          });
    }

    private CompletableFuture<Void> noting(
        Collection<Integer> indexes, CompletableFuture<Void> result) {
      return result.exceptionally(failure -> {
        reject(indexes, MqttFailures.of(failure));
        return null;
      });
    }

    private void reject(Collection<Integer> indexes, MqttException cause) {
      if (!cause.reason().rejectsFilter()) {
        throw cause;
      }
      link.meters().countError(cause.reason());
      indexes.forEach(index -> codes[index] = cause.reason().code());
      error = error == null ? cause : error;
    }

    private static TopicSubscription.Retained retained(MqttSubscriptionOption option) {
      return switch (option.retainHandling()) {
        case SEND_AT_SUBSCRIBE -> TopicSubscription.Retained.ALWAYS;
        case SEND_AT_SUBSCRIBE_IF_NOT_YET_EXISTS -> TopicSubscription.Retained.IF_NEW;
        case DONT_SEND_AT_SUBSCRIBE -> TopicSubscription.Retained.NEVER;
      };
    }
  }
}
