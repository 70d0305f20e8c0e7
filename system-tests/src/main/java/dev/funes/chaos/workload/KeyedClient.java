package dev.funes.chaos.workload;

import dev.funes.chaos.history.KeyedOp.Failed;
import dev.funes.client.FunesException;
import io.grpc.StatusRuntimeException;
import java.util.SplittableRandom;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;

/** A client of the keyed workloads. After an error it starts over with new connections. */
abstract class KeyedClient extends WorkloadClient {
  private static final long RECOVERY_PAUSE_MILLIS = 300;

  final KeyedRun run;
  final SplittableRandom random;

  KeyedClient(KeyedRun run, String name) {
    super(run.shared, name);
    this.run = run;
    this.random = run.random(name);
  }

  @Override
  final void run() throws InterruptedException {
    while (!isDone()) {
      try {
        session();
      } catch (FunesException | KafkaException | StatusRuntimeException e) {
        failed(e);
        Thread.sleep(RECOVERY_PAUSE_MILLIS);
      }
    }
  }

  /** True when the client may end, which is never before it is stopped. */
  boolean isDone() {
    return isStopped();
  }

  /** Connects and works until the client is done, or wants to start over. */
  abstract void session() throws InterruptedException;

  /** A fault can make a transaction fail in many ways, but never for lack of permission. */
  final void failed(RuntimeException failure) {
    Throwable cause = failure;
    while (cause instanceof KafkaException && cause.getCause() instanceof KafkaException inner) {
      cause = inner;
    }
    if (!(cause instanceof KafkaException)
        || cause instanceof AuthenticationException
        || cause instanceof AuthorizationException) {
      reportIfFatal(cause);
    }
    String error =
        switch (cause) {
          case FunesException e -> e.code().name();
          case StatusRuntimeException e -> "gRPC " + e.getStatus().getCode();
          default -> cause.getClass().getSimpleName();
        };
    run.log.add(new Failed(run.now(), name(), error, String.valueOf(cause.getMessage())));
  }
}
