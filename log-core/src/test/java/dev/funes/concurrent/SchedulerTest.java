package dev.funes.concurrent;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class SchedulerTest {
  private final Scheduler scheduler = new Scheduler("test-timer");
  private final Logger logger = (Logger) LoggerFactory.getLogger(TaskFailures.class);
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();
  private final List<Throwable> fatal = new ArrayList<>();
  private final List<String> ran = new ArrayList<>();
  private final long failuresBefore = TaskFailures.count();

  @BeforeEach
  void observeFailures() {
    log.start();
    logger.addAppender(log);
    FatalErrors handler = new FatalErrors((_, cause) -> fatal.add(cause));
    scheduler.execute("set up", () -> Thread.currentThread().setUncaughtExceptionHandler(handler));
  }

  @AfterEach
  void stop() {
    scheduler.shutdownNow();
    logger.detachAppender(log);
  }

  @Test
  void aManualClockRunsEachTaskAtItsTime() {
    ManualClock clock = new ManualClock(1);
    Scheduler manual = new Scheduler(clock);
    Consumer<String> note = name -> ran.add(name + " " + clock.nanos() / 1_000_000_000);
    manual.every("poll", 2_000, () -> note.accept("poll"));
    manual.after("once", 3_000, () -> note.accept("once"));
    manual.after("cancelled", 1_000, () -> note.accept("cancelled")).cancel();
    manual.after("late", 9_000, () -> note.accept("late"));
    manual.execute("now", () -> note.accept("now"));
    assertThat(ran).isEmpty();

    clock.advance(Duration.ofSeconds(5));
    manual.shutdown();
    assertThat(manual.execute("dropped", () -> note.accept("dropped"))).isFalse();
    clock.advance(Duration.ofSeconds(5));

    assertThat(ran).containsExactly("now 0", "poll 2", "once 3", "poll 4", "late 9");
  }

  @Test
  void aTaskChoosesEachPauseAndCloseDoesNotWaitForIt() throws Exception {
    CountDownLatch runs = new CountDownLatch(3);
    scheduler.every(
        "poll",
        () -> runs.getCount() > 0 ? 1 : 3_600_000,
        () -> {
          ran.add("poll");
          runs.countDown();
        });

    assertThat(runs.await(1, MINUTES)).isTrue();
    scheduler.close();

    assertThat(ran).hasSize(3);
  }

  @Test
  void anExceptionIsLoggedAndCountedAndTheTaskContinues() throws Exception {
    failOnceAndAwaitTheNextRun(() -> {
      throw new IllegalStateException();
    });

    assertThat(errors()).containsExactly("background task 'sweep' failed");
    assertThat(TaskFailures.count()).isEqualTo(failuresBefore + 1);
    assertThat(fatal).isEmpty();
  }

  @Test
  void aTaskContinuesAfterAStackOverflow() throws Exception {
    failOnceAndAwaitTheNextRun(() -> {
      throw new StackOverflowError();
    });

    assertThat(errors()).hasSize(1);
    assertThat(fatal).isEmpty();
  }

  @Test
  void aFatalErrorIsEscalatedEvenIfItIsWrapped() throws Exception {
    InternalError fault = new InternalError();
    failOnceAndAwaitTheNextRun(() -> {
      throw new CompletionException(fault);
    });

    assertThat(fatal).containsExactly(fault);
  }

  @Test
  void aClosedResourceIsNotAFailure() throws Exception {
    failOnceAndAwaitTheNextRun(() -> {
      throw new ResourceClosedException("replaced");
    });

    assertThat(errors()).isEmpty();
    assertThat(TaskFailures.count()).isEqualTo(failuresBefore);
  }

  @Test
  void oneTimeAndWrappedTasksReportTheirFailures() {
    Runnable failing =
        () -> {
          throw new LinkageError();
        };
    TaskFailures.reporting("a", failing).run();
    scheduler.execute("b", failing);
    scheduler.executor("c").execute(failing);
    scheduler.after("d", 1, failing);
    scheduler.close();

    assertThat(errors()).hasSize(4);
  }

  @Test
  void anExceptionDuringShutdownIsNotAFailure() {
    scheduler.execute(
        "late",
        () -> {
          scheduler.shutdown();
          throw new IllegalStateException();
        });
    scheduler.close();

    assertThat(errors()).isEmpty();
  }

  @Test
  void aShutdownRunsOnlyTheOneTimeTasksThatWereNotCancelled() {
    Semaphore gate = new Semaphore(0);
    scheduler.execute("block", gate::acquireUninterruptibly);
    scheduler.nowAndEvery("periodic", 1, () -> ran.add("periodic"));
    scheduler.after("cancelled", 1, () -> ran.add("cancelled")).cancel();
    scheduler.after("delayed", 50, () -> ran.add(Thread.currentThread().getName()));
    scheduler.shutdown();
    gate.release();
    scheduler.close();

    assertThat(ran).containsExactly("test-timer");
  }

  @Test
  void afterAShutdownTasksAreDroppedButStagesAreRejected() {
    scheduler.close();

    scheduler.every("late", 1, () -> {}).cancel();
    assertThat(scheduler.execute("late", () -> {})).isFalse();
    assertThatThrownBy(() -> scheduler.executor("late").execute(() -> {}))
        .isInstanceOf(RejectedExecutionException.class);
  }

  private void failOnceAndAwaitTheNextRun(Runnable failure) throws InterruptedException {
    CountDownLatch runs = new CountDownLatch(2);
    scheduler.every(
        "sweep",
        1,
        () -> {
          runs.countDown();
          if (runs.getCount() == 1) {
            failure.run();
          }
        });
    assertThat(runs.await(1, MINUTES)).isTrue();
    scheduler.close();
  }

  private List<String> errors() {
    return log.list.stream()
        .filter(event -> event.getLevel().equals(Level.ERROR))
        .map(ILoggingEvent::getFormattedMessage)
        .toList();
  }
}
