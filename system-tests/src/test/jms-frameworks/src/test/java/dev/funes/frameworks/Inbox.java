package dev.funes.frameworks;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/** What a listener has received, for a test to wait on. */
final class Inbox {
  private final BlockingQueue<String> bodies = new LinkedBlockingQueue<>();

  void add(String body) {
    bodies.add(body);
  }

  List<String> take(int count) throws InterruptedException {
    List<String> taken = new ArrayList<>();
    while (taken.size() < count) {
      String body = bodies.poll(Broker.PATIENCE_MILLIS, MILLISECONDS);
      assertThat(body).as("the message after %s", taken).isNotNull();
      taken.add(body);
    }
    return taken;
  }
}
