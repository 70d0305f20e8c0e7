package dev.funes.aws.transport;

import dev.funes.aws.api.ActionParams;
import dev.funes.aws.api.AwsException;
import dev.funes.aws.api.AwsService;
import dev.funes.aws.api.AwsText;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Finds the action that a request names, and counts requests. Thread-safe. */
final class ActionDispatcher {
  /** One action of a service, with the counters of its requests. */
  record Operation(AwsService service, String name, AwsService.Action action, Counter requests) {}

  private final MeterRegistry registry;
  private final List<AwsService> all;
  private final Map<String, Operation> byTarget = new HashMap<>();
  private final Map<String, List<Operation>> byName = new HashMap<>();

  ActionDispatcher(List<AwsService> all, MeterRegistry registry) {
    this.all = all;
    this.registry = registry;
    for (AwsService service : all) {
      Counter requests =
          Counter.builder("aws.requests")
              .description("Requests for a known action")
              .tag("service", service.name())
              .register(registry);
      service
          .actions()
          .forEach((name, action) -> {
            Operation operation = new Operation(service, name, action, requests);
            byName.computeIfAbsent(name, _ -> new ArrayList<>()).add(operation);
            service.jsonTarget().ifPresent(target -> byTarget.put(target + "." + name, operation));
          });
    }
    var _ = errors("InternalFailure"); // So that the metric exists before the first error.
  }

  /** The service that reports errors before the action is known. */
  AwsService first() {
    return all.getFirst();
  }

  Operation ofTarget(String target) {
    Operation operation = byTarget.get(target);
    if (operation == null) {
      throw unknown(target);
    }
    return operation;
  }

  /** The version decides between services that have an action of the same name. */
  Operation ofQuery(ActionParams params) {
    String name =
        params
            .text("Action")
            .orElseThrow(() ->
                new AwsException(
                    400,
                    "MissingAction",
                    "this port serves SQS and SNS; a request needs the parameter Action or the header X-Amz-Target"));
    String version = params.text("Version").orElse("");
    boolean isKnown = all.stream().anyMatch(service -> service.version().equals(version));
    return byName.getOrDefault(name, List.of()).stream()
        .filter(operation -> !isKnown || operation.service().version().equals(version))
        .findFirst()
        .orElseThrow(() -> unknown(name));
  }

  void countError(AwsException error) {
    errors(error.type()).increment();
  }

  void close() {
    all.forEach(AwsService::close);
  }

  private Counter errors(String code) {
    return Counter.builder("aws.errors")
        .description("Requests that failed")
        .tag("code", code)
        .register(registry);
  }

  private static AwsException unknown(String action) {
    return new AwsException(
        400, "InvalidAction", "the action " + AwsText.quoted(action) + " is not supported");
  }
}
