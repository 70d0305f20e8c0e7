package dev.funes.amqp.v1;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import dev.funes.amqp.Amqp;
import dev.funes.amqp.TestBroker;
import dev.funes.amqp.v1.message.AmqpTypes;
import java.io.IOException;
import java.util.Map;
import org.apache.qpid.protonj2.types.Binary;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.messaging.Accepted;
import org.apache.qpid.protonj2.types.messaging.AmqpValue;
import org.apache.qpid.protonj2.types.messaging.Outcome;
import org.apache.qpid.protonj2.types.messaging.Rejected;
import org.apache.qpid.protonj2.types.transactions.Coordinator;
import org.apache.qpid.protonj2.types.transactions.Declare;
import org.apache.qpid.protonj2.types.transactions.Declared;
import org.apache.qpid.protonj2.types.transactions.Discharge;
import org.apache.qpid.protonj2.types.transactions.TransactionalState;
import org.apache.qpid.protonj2.types.transport.DeliveryState;
import org.apache.qpid.protonj2.types.transport.Disposition;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Transactions in situations that a JMS client prevents. */
@Tag("cluster")
class CoordinatorTest {
  @RegisterExtension static final TestBroker broker = new TestBroker();
  @RegisterExtension final Amqp10Clients clients = new Amqp10Clients(broker);

  private static final int COORDINATOR = 0;
  private static final int SENDER = 1;
  private static final int RECEIVER = 2;

  private Channel channel;
  private String input;
  private String output;
  private FrameClient client;
  private Binary id;

  /** Each test starts in a transaction that has consumed one message and sent another. */
  @BeforeEach
  void begin() throws Exception {
    channel = broker.channel();
    input = Amqp.queue(channel);
    output = Amqp.queue(channel);
    Amqp.send(channel, input, "in");
    client = clients.session();
    client.attach(FrameClient.sender(null).setTarget(new Coordinator()));
    client.attach(FrameClient.sender("/queues/" + output));
    id = ((Declared) control(new Declare())).getTxnId();
    client.send(client.credit(client.attach(FrameClient.receiver("/queues/" + input)), 1));
    client.settle(client.receive(), state().setOutcome(Accepted.getInstance()));
    assertThat(send(FrameClient.data("out"))).isInstanceOf(Accepted.class);
  }

  @Test
  void aLostConnectionRollsBack() throws Exception {
    client.close();
    assertRolledBack();
  }

  @Test
  void theEndOfTheCoordinatorRollsBack() throws Exception {
    client.detach(COORDINATOR);
    assertThat(send(FrameClient.data("late"))).asString().contains("amqp:transaction:unknown-id");
    assertRolledBack();
  }

  @Test
  void theEndOfAConsumerFailsTheCommit() throws Exception {
    client.detach(RECEIVER);
    assertThat(commit()).contains("rolled back: the link of a consumer ended");
    assertThat(commit()).contains("amqp:transaction:unknown-id");
    assertRolledBack();
  }

  @Test
  void aMalformedMessageFailsTheCommitEvenIfItWasSentSettled() throws Exception {
    client.send(client.transfer(SENDER).setState(state()).setSettled(true), new byte[] {1});
    assertThat(client.error()).contains("invalid message");
    assertThat(commit()).contains("rolled back: invalid message");
    assertRolledBack();
  }

  @Test
  void whatIsLeftOutIsRefusedByName() throws Exception {
    client.send(client.flow().setProperties(Map.of(Symbol.valueOf("txn-id"), id)));
    assertThat(client.error()).contains("transactional acquisition");
    assertRolledBack();
  }

  private TransactionalState state() {
    return new TransactionalState().setTxnId(id);
  }

  private Outcome send(byte[] message) throws IOException {
    client.send(client.transfer(SENDER).setState(state()), message);
    return ((TransactionalState) client.read(Disposition.class).getState()).getOutcome();
  }

  private String commit() throws IOException {
    return FrameClient.describe(((Rejected) control(new Discharge().setTxnId(id))).getError());
  }

  private DeliveryState control(Object request) throws IOException {
    return client.publish(COORDINATOR, AmqpTypes.encode(new AmqpValue<>(request)));
  }

  private void assertRolledBack() throws IOException {
    assertThat(Amqp.get(channel, input).getEnvelope().isRedeliver()).isTrue();
    assertThat(Amqp.ready(channel, output)).isZero();
  }
}
