package dev.funes.frameworks;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.smallrye.reactive.messaging.providers.extension.HealthCenter;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.se.SeContainer;
import jakarta.enterprise.inject.se.SeContainerInitializer;
import jakarta.inject.Inject;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.eclipse.microprofile.reactive.messaging.Channel;
import org.eclipse.microprofile.reactive.messaging.Emitter;
import org.eclipse.microprofile.reactive.messaging.Incoming;
import org.junit.jupiter.api.Test;

/** SmallRye Reactive Messaging, which Quarkus uses, in a CDI container. */
final class SmallRyeTest {
  @Test
  void channelsMeetAtANewAddress() throws Exception {
    String address = Broker.unusedName();
    configure("mp.messaging.incoming.prices-in.", address);
    configure("mp.messaging.outgoing.prices-out.", address);

    try (SeContainer container =
        SeContainerInitializer.newInstance().addBeanClasses(Prices.class).initialize()) {
      Prices prices = container.select(Prices.class).get();
      // Artemis drops the messages for a new address until its receiver is attached.
      HealthCenter health = container.select(HealthCenter.class).get();
      await()
          .atMost(Broker.PATIENCE_MILLIS, MILLISECONDS)
          .until(() -> health.getReadiness().isOk());

      List<String> sent = List.of("10", "11", "12");
      for (String price : sent) {
        prices.send(price).get(Broker.PATIENCE_MILLIS, MILLISECONDS);
      }

      assertThat(prices.received().take(sent.size())).isEqualTo(sent);
    }
  }

  private static void configure(String prefix, String address) {
    System.setProperty(prefix + "connector", "smallrye-amqp");
    System.setProperty(prefix + "host", Broker.ADDRESS.getHost());
    System.setProperty(prefix + "port", Integer.toString(Broker.ADDRESS.getPort()));
    System.setProperty(prefix + "address", address);
  }

  @ApplicationScoped
  public static class Prices {
    private final Inbox received = new Inbox();

    @Inject
    @Channel("prices-out")
    Emitter<String> emitter;

    @Incoming("prices-in")
    public void receive(String price) {
      received.add(price);
    }

    CompletableFuture<Void> send(String price) {
      return emitter.send(price).toCompletableFuture();
    }

    Inbox received() {
      return received;
    }
  }
}
