import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/**
 * Counts the messages that are consumed during a measurement. It limits those that are sent but not
 * consumed, so that the figure is a sustainable rate.
 */
final class Window {
  private static final int UNCONSUMED_MAX = 10_000;
  private static final int WAIT_SECONDS_MAX = 60;

  private final Semaphore unconsumed = new Semaphore(UNCONSUMED_MAX);
  private final LongAdder measured = new LongAdder();
  private final LongAdder withWarmUp = new LongAdder();
  private final long from;
  private final long until;

  Window(int warmUpSeconds, int seconds) {
    from = System.nanoTime() + TimeUnit.SECONDS.toNanos(warmUpSeconds);
    until = from + TimeUnit.SECONDS.toNanos(seconds);
  }

  /** Waits for room. Returns false when the measurement is over. */
  boolean maySend(int messages) throws InterruptedException {
    if (System.nanoTime() >= until) {
      return false;
    }
    acquire(unconsumed, messages, "deliveries");
    return true;
  }

  void consumed(int messages) {
    long now = System.nanoTime();
    measured.add(now >= from && now < until ? messages : 0);
    withWarmUp.add(messages);
    unconsumed.release(messages);
  }

  /** Waits until all messages are consumed, and prints the result. */
  void finish() throws InterruptedException {
    acquire(unconsumed, UNCONSUMED_MAX, "deliveries");
    System.out.println(
        "{\"messages_per_s\": %s, \"messages_with_warm_up\": %s}"
            .formatted(measured.sum() * 1e9 / (until - from), withWarmUp));
  }

  static void acquire(Semaphore semaphore, int permits, String what) throws InterruptedException {
    if (!semaphore.tryAcquire(permits, WAIT_SECONDS_MAX, TimeUnit.SECONDS)) {
      throw new IllegalStateException(what + " are missing");
    }
  }

  interface Task {
    void run() throws Exception;
  }

  /** Starts a daemon thread whose failure ends the process. */
  static Thread start(Task task) {
    return Thread.ofVirtual()
        .start(
            () -> {
              try {
                task.run();
              } catch (Exception e) {
                e.printStackTrace();
                System.exit(1);
              }
            });
  }
}
