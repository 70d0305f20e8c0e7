package dev.funes.listener;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class HandshakeQueueTest {
  @Test
  void otherWorkRunsBetweenHandshakesAndTheNewestStartsFirst() {
    EventLoopGroup group = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    try {
      EventLoop loop = group.next();
      HandshakeQueue queue = new HandshakeQueue(loop);
      List<String> events = new ArrayList<>();
      CompletableFuture<List<String>> beforeOldest = new CompletableFuture<>();
      Runnable closed = () -> events.add("closed");

      loop.execute(() -> {
        queue.add(() -> beforeOldest.complete(List.copyOf(events)));
        queue.add(closed);
        queue.add(() -> {
          events.add("newest");
          loop.execute(() -> events.add("other work"));
        });
        queue.remove(closed);
      });

      assertThat(beforeOldest)
          .succeedsWithin(Duration.ofSeconds(30))
          .isEqualTo(List.of("newest", "other work"));
    } finally {
      group.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }
  }
}
