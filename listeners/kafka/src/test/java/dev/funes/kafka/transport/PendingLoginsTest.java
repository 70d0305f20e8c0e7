package dev.funes.kafka.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.broker.quota.PendingLogins;
import io.netty.channel.embedded.EmbeddedChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class PendingLoginsTest {
  private final PendingLogins pending = new PendingLogins(2, Duration.ofSeconds(30));
  private final Map<String, PendingLogins.Login> logins = new HashMap<>();
  private final List<String> ended = new ArrayList<>();

  @Test
  void onlyAConnectionThatHasNotAuthenticatedTimesOut() {
    List<EmbeddedChannel> channels = List.of(open("idle"), open("authenticated"));
    logins.get("authenticated").release();

    channels.forEach(channel -> advance(channel, 29));
    assertThat(ended).isEmpty();
    channels.forEach(channel -> advance(channel, 1));
    assertThat(ended).containsExactly("idle: it did not authenticate in 30 s");
  }

  @Test
  void theOldestOpenConnectionGivesWayToANewOne() {
    open("closed");
    logins.get("closed").release();
    List<EmbeddedChannel> channels = List.of(open("oldest"), open("second"), open("third"));

    channels.forEach(EmbeddedChannel::runPendingTasks);

    assertThat(ended).containsExactly("oldest: more than 2 connections await a login");
  }

  private EmbeddedChannel open(String name) {
    EmbeddedChannel channel = new EmbeddedChannel();
    channel.freezeTime();
    logins.put(name, pending.add(channel.eventLoop(), reason -> ended.add(name + ": " + reason)));
    return channel;
  }

  private static void advance(EmbeddedChannel channel, int seconds) {
    channel.advanceTimeBy(seconds, TimeUnit.SECONDS);
    channel.runScheduledPendingTasks();
    channel.runPendingTasks();
  }
}
