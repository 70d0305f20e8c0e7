package dev.funes.broker.migration;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.funes.broker.KeptSettings;
import dev.funes.cluster.Catalog;
import dev.funes.cluster.CatalogChange;
import dev.funes.cluster.CatalogEntry;
import dev.funes.cluster.CatalogKind;
import dev.funes.proto.v1.DeadLetterPolicy.Action;
import dev.funes.proto.v1.OverflowPolicy;
import dev.funes.proto.v1.Queue;
import java.util.List;
import org.junit.jupiter.api.Test;

class OlderDeclarationsTest {
  private static final long VERSION = 7;
  private static final String JMS = "\"x-max-priority\":9,\"x-jms-groups\":true";
  private static final String RETRIES =
      "\"x-delayed-retry-type\":\"all\",\"x-delayed-retry-min\":5";

  @Test
  void aJmsQueueKeepsItsDeadLettersAndGainsNoLimit() throws Exception {
    for (Queue.Builder queue :
        List.of(
            jms(JMS),
            jms(JMS + ",\"x-jms-topic\":\"news\",\"x-jms-selector\":\"a > 1\""),
            jms(JMS).removeAttributes("gateway.arguments"))) {
      Queue migrated = migrate(queue);

      queue.getSettingsBuilder().getDeadLettersBuilder().setAction(Action.KEEP);
      assertThat(migrated).isEqualTo(keeping(queue, "dead_letters"));
    }
  }

  @Test
  void aJmsQueueDoesNotHaveToKeepWhatItRejects() throws Exception {
    Queue.Builder queue = jms(JMS);
    queue.getSettingsBuilder().setOverflow(OverflowPolicy.OVERFLOW_POLICY_REJECT_AND_DEAD_LETTER);

    Queue migrated = migrate(queue);

    queue.getSettingsBuilder().setOverflow(OverflowPolicy.OVERFLOW_POLICY_REJECT);
    queue.getSettingsBuilder().getDeadLettersBuilder().setAction(Action.KEEP);
    assertThat(migrated).isEqualTo(keeping(queue, "dead_letters,overflow"));
  }

  @Test
  void aQueueWithAnUnknownStrategyForwardsAtLeastOnce() throws Exception {
    Queue.Builder queue = forwarding();

    Queue migrated = migrate(queue);

    queue.getSettingsBuilder().setKeepUnroutable(true);
    assertThat(migrated).isEqualTo(keeping(queue, "keep_unroutable"));
  }

  @Test
  void aQuorumQueueWithoutATableGetsOnlyTheRulesThatKeepMessages() throws Exception {
    Queue.Builder queue = declared("q");
    queue.getSettingsBuilder().setFairPriorities(true);

    Queue migrated = migrate(queue);

    queue.getSettingsBuilder().setKeepUnroutable(true).setKeepAtDeliveryLimit(true);
    assertThat(migrated)
        .isEqualTo(
            keeping(
                queue,
                "delayed_retry,delayed_retry_max_millis,delayed_retry_min_millis,deliveries_max,keep_unroutable,unlimited_nacks"));
  }

  @Test
  void retryArgumentsStayWithoutAnEffect() throws Exception {
    String retries = "delayed_retry,delayed_retry_max_millis,delayed_retry_min_millis";
    assertThat(migrate(quorum(RETRIES)))
        .isEqualTo(keeping(quorum(RETRIES), retries + ",unlimited_nacks"));

    // Levels 13 to 17 set this mark on a classic queue too.
    Queue.Builder classic = withTable(RETRIES).putAttributes("gateway.delayed-retries", "true");
    Queue migrated = migrate(classic);
    classic.getSettingsBuilder().setKeepAtDeliveryLimit(true);
    assertThat(migrated).isEqualTo(keeping(classic, retries));
  }

  @Test
  void fairnessAndTheDeliveryRateStayWithoutAnEffect() throws Exception {
    assertThat(migrate(withTable("\"x-fair\":true")))
        .isEqualTo(
            keeping(
                withTable("\"x-fair\":true").putAttributes("gateway.fair", "true"),
                "delivery_rate,fair"));
    for (String table : List.of("\"x-delivery-rate\":0", "\"x-fair\":{\"a\":[1]},\"b\":null")) {
      assertThat(migrate(withTable(table)))
          .isEqualTo(keeping(withTable(table), "delivery_rate,fair"));
    }
  }

  @Test
  void aSharedSubscriptionNoLongerExpires() throws Exception {
    assertThat(migrate(declared("mqtt.share.g").putAttributes("gateway.expires", "86400000")))
        .isEqualTo(
            declared("mqtt.share.g").putAttributes("gateway.unlisted-members", "true").build());
  }

  @Test
  void currentQueuesAreNotTouched() {
    Queue.Builder altered = jms(JMS);
    altered.getSettingsBuilder().getDeadLettersBuilder().setAction(Action.TO_QUEUE).setTarget("d");
    for (Queue.Builder queue :
        List.of(
            declared("q"),
            declared("q").putAttributes("gateway.expires", "86400000"),
            declared("mqtt.share.g").putAttributes("gateway.arguments", "{}"),
            declared("mqtt.share.g")
                .putAttributes("gateway.arguments", "{\"x-expires\":86400000}")
                .putAttributes("gateway.expires", "86400000"),
            forwarding().putAttributes("gateway.arguments", "{\"x-dead-letter-exchange\":\"d\"}"),
            jms("\"x-max-priority\":9"),
            jms(JMS + ",\"x-jms-dead-letters\":true"), // An operator has made it discard them.
            altered,
            withTable("\"x-jms-groups\":true"),
            quorum("\"x-delivery-limit\":2"),
            quorum(RETRIES).putAttributes("gateway.delayed-retries", "true"),
            withTable(RETRIES).putAttributes("gateway.classic-retries", "true"),
            withTable("\"x-delayed-retry-type\":\"all\",\"x-delayed-retry-min\":\"soon\""),
            withTable("\"x-fair\":true")
                .putAttributes("gateway.fair", "true")
                .putAttributes("gateway.delivery-arguments", "true"))) {
      assertThat(OlderDeclarations.plan(catalog(queue.build()))).as("%s", queue).isEmpty();
    }
  }

  @Test
  void attributesThatNoDeclarationHasSetDoNoHarm() {
    for (Queue.Builder queue :
        List.of(
            forwarding().putAttributes("gateway.name", "another"),
            forwarding().removeAttributes("gateway.name"),
            declared("q").putAttributes("gateway.arguments", "{\"x-fair\":"),
            declared("q").putAttributes("gateway.arguments", "[]"))) {
      assertThat(OlderDeclarations.plan(catalog(queue.build()))).as("%s", queue).isEmpty();
    }
  }

  /** Also checks that the result needs no further change. */
  private static Queue migrate(Queue.Builder queue) throws InvalidProtocolBufferException {
    List<CatalogChange> changes = OlderDeclarations.plan(catalog(queue.build()));
    assertThat(changes).singleElement().satisfies(change -> assertThat(change.steps()).hasSize(1));
    var put = (CatalogChange.Put) changes.getFirst().steps().getFirst();
    assertThat(put.expectedVersion()).isEqualTo(VERSION);
    Queue migrated = Queue.parseFrom(put.value());
    assertThat(OlderDeclarations.plan(catalog(migrated))).isEmpty();
    return migrated;
  }

  private static Catalog catalog(Queue queue) {
    return Catalog.EMPTY.with(
        new CatalogEntry(
            CatalogKind.QUEUE.key(queue.getTopic()),
            1,
            VERSION,
            1,
            true,
            List.of(),
            queue.toByteArray()));
  }

  private static Queue keeping(Queue.Builder queue, String settings) {
    return queue.putAttributes(KeptSettings.ATTRIBUTE, settings).build();
  }

  /** As the levels 4 to 10 stored a durable queue. */
  private static Queue.Builder declared(String name) {
    Queue.Builder queue =
        Queue.newBuilder()
            .setTopic(name)
            .putAttributes("gateway.virtual-host", "/")
            .putAttributes("gateway.name", name)
            .putAttributes("gateway.durable", "true")
            .putAttributes("gateway.auto-delete", "false");
    queue
        .getSettingsBuilder()
        .setLeaseMillis(1_800_000)
        .setDeliveriesMax(-1)
        .setTtlMillis(-1)
        .setLengthMax(-1)
        .getDeadLettersBuilder()
        .setAction(Action.DISCARD);
    return queue;
  }

  private static Queue.Builder forwarding() {
    Queue.Builder queue = declared("q").putAttributes("gateway.dead-letter-exchange", "d");
    queue.getSettingsBuilder().getDeadLettersBuilder().setAction(Action.TO_EXCHANGE).setTarget("d");
    return queue;
  }

  private static Queue.Builder withTable(String fields) {
    return declared("q").putAttributes("gateway.arguments", "{" + fields + "}");
  }

  private static Queue.Builder quorum(String fields) {
    Queue.Builder queue =
        withTable("\"x-queue-type\":\"quorum\"," + fields).putAttributes("gateway.quorum", "true");
    queue
        .getSettingsBuilder()
        .setFairPriorities(true)
        .setDeliveriesMax(21)
        .setKeepAtDeliveryLimit(true);
    return queue;
  }

  private static Queue.Builder jms(String fields) {
    Queue.Builder queue =
        withTable(fields)
            .putAttributes("gateway.priority-max", "9")
            .putAttributes("gateway.message-groups", "true");
    queue.getSettingsBuilder().setPriorityMax(9);
    return queue;
  }
}
