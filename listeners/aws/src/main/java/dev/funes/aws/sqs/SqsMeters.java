package dev.funes.aws.sqs;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.concurrent.atomic.AtomicInteger;

/** The metrics of SQS. Thread-safe. */
final class SqsMeters {
  final Counter sent;
  final Counter received;
  final Counter deleted;
  final AtomicInteger polls = new AtomicInteger();

  SqsMeters(MeterRegistry registry) {
    sent = messages(registry, "sent");
    received = messages(registry, "received");
    deleted = messages(registry, "deleted");
    Gauge.builder("sqs.polls", polls::get)
        .description("ReceiveMessage requests in progress")
        .register(registry);
  }

  private static Counter messages(MeterRegistry registry, String event) {
    return Counter.builder("sqs.messages")
        .description("Messages, by what happened to them")
        .tag("event", event)
        .register(registry);
  }
}
