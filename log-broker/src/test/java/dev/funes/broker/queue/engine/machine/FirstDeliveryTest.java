package dev.funes.broker.queue.engine.machine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.proto.v1.Delivery;
import dev.funes.proto.v1.LeaseRecordsRequest;
import dev.funes.proto.v1.Settlement;
import java.util.List;
import org.junit.jupiter.api.Test;

final class FirstDeliveryTest {
  private final QueueFixture test = new QueueFixture(1, settings -> settings);

  @Test
  void theTimeSurvivesExpiryADelayOtherConsumersAndAChangeOfLeader() {
    test.append(2, null);
    long first = test.now;
    assertThat(receive(1)).map(Delivery::getFirstDeliveryMillis).containsExactly(first);

    test.pass(QueueFixture.LEASE_MILLIS);
    long second = test.now;
    List<Delivery> both = receive(2);
    assertThat(both).map(Delivery::getFirstDeliveryMillis).containsExactly(first, second);

    test.settle(both, Settlement.Action.NACK, 1_000);
    test.reload();
    test.pass(1_000);
    assertThat(test.lease("", 2)).hasSize(2).noneMatch(Delivery::hasFirstDeliveryMillis);
    test.reload();
    test.pass(QueueFixture.LEASE_MILLIS);
    assertThat(receive(2)).map(Delivery::getFirstDeliveryMillis).containsExactly(first, second);
  }

  private List<Delivery> receive(int records) {
    var request =
        LeaseRecordsRequest.newBuilder().setRecordsMax(records).setTrackFirstDelivery(true);
    return test.call(new LeaseCall(request.build())).getDeliveriesList();
  }
}
