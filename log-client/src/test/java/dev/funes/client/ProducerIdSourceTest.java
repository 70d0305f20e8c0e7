package dev.funes.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class ProducerIdSourceTest {
  private static final ProducerIdentity FIRST = new ProducerIdentity(1, (short) 0);
  private static final ProducerIdentity SECOND = new ProducerIdentity(2, (short) 0);

  private final BlockingQueue<CompletableFuture<ProducerIdentity>> asked =
      new LinkedBlockingQueue<>();
  private final BlockingQueue<Runnable> sender = new LinkedBlockingQueue<>();
  private final List<String> events = new ArrayList<>();
  private final ProducerIdSource ids =
      new ProducerIdSource(
          this::allocate,
          sender::add,
          () -> events.add("given"),
          why -> events.add(String.valueOf(why.getMessage())));

  private ProducerIdentity allocate() {
    CompletableFuture<ProducerIdentity> result = new CompletableFuture<>();
    asked.add(result);
    try {
      return result.join();
    } catch (CompletionException e) {
      throw (FunesException) e.getCause();
    }
  }

  @Test
  void callersShareOneAllocation() throws Exception {
    assertThat(ids.otherThan(null, 0)).isNull();
    assertThat(ids.otherThan(null, 1)).isNull();

    asked.take().complete(FIRST);
    sender.take().run();

    assertThat(events).containsExactly("given");
    assertThat(ids.otherThan(null, 2)).isEqualTo(FIRST);
    assertThat(asked).isEmpty();
  }

  @Test
  void replacesAnAbandonedId() throws Exception {
    ids.otherThan(null, 0);
    asked.take().complete(FIRST);
    sender.take().run();

    assertThat(ids.otherThan(FIRST, 1)).isNull();
    assertThat(ids.otherThan(null, 1)).isEqualTo(FIRST);
    asked.take().complete(SECOND);
    sender.take().run();

    assertThat(ids.otherThan(FIRST, 2)).isEqualTo(SECOND);
  }

  @Test
  void retriesAFailedAllocationAfterAPause() throws Exception {
    ids.otherThan(null, 0);
    asked.take().completeExceptionally(new FunesException(ErrorCode.UNREACHABLE, "nobody there"));
    sender.take().run();
    assertThat(events).containsExactly("nobody there");

    ids.otherThan(null, 1);
    assertThat(ids.silentNanos(1)).isZero();

    long later = TimeUnit.SECONDS.toNanos(1);
    ids.otherThan(null, later);
    asked.take().complete(FIRST);
    assertThat(ids.silentNanos(later + 5)).isEqualTo(5);
    sender.take().run();
    assertThat(ids.silentNanos(later + 6)).isZero();
    assertThat(ids.otherThan(null, later + 6)).isEqualTo(FIRST);
  }
}
