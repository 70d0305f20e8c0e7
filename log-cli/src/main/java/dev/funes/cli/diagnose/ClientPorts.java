package dev.funes.cli.diagnose;

import dev.funes.broker.diagnostics.PortProbes;
import dev.funes.client.CheckedNode;
import dev.funes.client.ServerAddress;
import dev.funes.client.Severity;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Checks that this machine reaches the addresses that a node advertises. */
final class ClientPorts {
  private static final String CODE = "client-ports";

  /** The outcome of each attempt, by listener and address; empty on success. */
  private final Map<String, CompletableFuture<String>> failures = new LinkedHashMap<>();

  /** Starts the attempts. */
  ClientPorts(CheckedNode node) {
    probe("grpc", node.address().server());
    new TreeMap<>(node.listeners())
        .forEach((name, address) -> probe(name, ServerAddress.parse(address)));
  }

  private void probe(String listener, ServerAddress address) {
    failures.put(listener + " " + address, PortProbes.failure(address.host(), address.port()));
  }

  /** A failure is only a warning, because this machine may not be meant to reach every port. */
  PrintedFinding await() {
    List<String> failed =
        failures.entrySet().stream()
            .filter(each -> !each.getValue().join().isEmpty())
            .map(each -> each.getKey() + " (" + each.getValue().join() + ")")
            .toList();
    if (failed.isEmpty()) {
      return new PrintedFinding(
          Severity.OK,
          CODE,
          "This client reaches " + String.join(", ", failures.keySet()) + ".",
          "",
          List.of());
    }
    return new PrintedFinding(
        Severity.WARNING,
        CODE,
        "This client cannot reach " + String.join(", ", failed) + ".",
        "If the node is running and clients run here, check its advertised addresses, 'bind' and the firewall.",
        List.of());
  }
}
