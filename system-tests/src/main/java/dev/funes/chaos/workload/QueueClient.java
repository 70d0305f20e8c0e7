package dev.funes.chaos.workload;

import com.rabbitmq.client.ShutdownSignalException;
import dev.funes.client.FunesException;
import java.io.IOException;
import java.util.SplittableRandom;
import java.util.concurrent.TimeoutException;

/** A client of the queue workload. After an error it starts over with a new connection. */
abstract class QueueClient extends WorkloadClient {
  final QueueRun run;
  final SplittableRandom random;

  QueueClient(QueueRun run, String name) {
    super(run.shared, name);
    this.run = run;
    this.random = new SplittableRandom(run.shared.info.seed() ^ name.hashCode());
  }

  @Override
  final void run() throws InterruptedException {
    while (!isStopped()) {
      try {
        session();
      } catch (FunesException e) {
        recover(e);
      } catch (IOException | TimeoutException | ShutdownSignalException e) {
        Thread.sleep(NodeRotation.RETRY_MILLIS);
      }
    }
  }

  /** Connects and works until the client is stopped, or wants to start over. */
  abstract void session() throws IOException, TimeoutException, InterruptedException;
}
