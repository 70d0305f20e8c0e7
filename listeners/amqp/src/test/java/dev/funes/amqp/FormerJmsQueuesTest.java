package dev.funes.amqp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.cluster.FeatureLevel;
import dev.funes.server.FunesNode;
import dev.funes.server.NodeConfig;
import dev.funes.testing.FreePorts;
import jakarta.jms.Connection;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
class FormerJmsQueuesTest {

  @Test
  void aNewQueueDeliversAMessageMoreThanTenTimes(@TempDir Path directory) throws Exception {
    List<Integer> ports = FreePorts.pick(3);
    String config =
        """
        cluster: former
        data: %s/data
        raft-groups: 1
        former-behaviors: [unlimited-jms-queues]
        nodes: [{id: 1, host: 127.0.0.1, port: %d, raft-port: %d, amqp-port: %d}]
        """
            .formatted(directory, ports.get(0), ports.get(1), ports.get(2));
    Path file = Files.writeString(directory.resolve("cluster.yaml"), config);
    List<String> fatal = new CopyOnWriteArrayList<>();
    try (FunesNode node = FunesNode.start(NodeConfig.load(file, 1), (why, _) -> fatal.add(why))) {
      await()
          .atMost(Amqp.PATIENCE)
          .until(() -> node.replica().view().featureLevel() == FeatureLevel.SUPPORTED);
      try (Connection connection =
          new JmsConnectionFactory("amqp://127.0.0.1:" + ports.get(2)).createConnection()) {
        connection.start();
        Session session = connection.createSession(Session.SESSION_TRANSACTED);
        Queue queue = session.createQueue("orders");
        JmsClients.send(session, queue, "poison");
        session.commit();
        MessageConsumer consumer = session.createConsumer(queue);

        for (int delivery = 1; delivery <= 12; delivery++) {
          assertThat(JmsClients.next(consumer).getIntProperty("JMSXDeliveryCount"))
              .isEqualTo(delivery);
          session.rollback();
        }
      }
    }
    assertThat(fatal).isEmpty();
  }
}
