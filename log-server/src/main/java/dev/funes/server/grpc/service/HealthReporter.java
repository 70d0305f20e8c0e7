package dev.funes.server.grpc.service;

import dev.funes.broker.Broker;
import dev.funes.concurrent.Scheduler;
import io.grpc.BindableService;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.protobuf.services.HealthStatusManager;

/** Reports the node's readiness through the standard gRPC health service. */
final class HealthReporter {
  private static final int POLL_MILLIS = 250;

  private final Broker broker;
  private final HealthStatusManager health = new HealthStatusManager();

  HealthReporter(Broker broker) {
    this.broker = broker;
    health.setStatus(HealthStatusManager.SERVICE_NAME_ALL_SERVICES, ServingStatus.NOT_SERVING);
  }

  BindableService service() {
    return health.getHealthService();
  }

  void start(Scheduler timer) {
    timer.nowAndEvery("report gRPC health", POLL_MILLIS, this::poll);
  }

  /** Reports NOT_SERVING from now on, so that clients move before the node closes. */
  void stop() {
    health.enterTerminalState();
  }

  private void poll() {
    var _ = broker.metrics().readiness().thenAccept(readiness -> report(readiness.isReady()));
  }

  private void report(boolean serves) {
    health.setStatus(
        HealthStatusManager.SERVICE_NAME_ALL_SERVICES,
        serves ? ServingStatus.SERVING : ServingStatus.NOT_SERVING);
  }
}
