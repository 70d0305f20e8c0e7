package dev.funes.chaos.workload;

import dev.funes.chaos.history.MessageOp.Destination;
import dev.funes.chaos.history.MessageOp.Resumed;
import org.eclipse.paho.client.mqttv3.IMqttToken;
import org.eclipse.paho.client.mqttv3.MqttAsyncClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.eclipse.paho.client.mqttv3.MqttPersistenceException;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;

/**
 * An Eclipse Paho client with a persistent session, which it resumes on the next node after an
 * error.
 */
abstract class MqttSessionClient extends WorkloadClient {
  private static final int KEEP_ALIVE_SECONDS = 5;

  /** Keeps the messages in flight from one Paho instance to the next. */
  private static final class InFlight extends MemoryPersistence {
    private boolean opened;

    @Override
    public void open(String clientId, String server) throws MqttPersistenceException {
      if (!opened) {
        super.open(clientId, server);
        opened = true;
      }
    }

    @Override
    public void close() {}
  }

  final MessageRun run;
  final int qos;

  private final NodeRotation nodes;
  private final InFlight inFlight = new InFlight();
  private boolean hasSession;

  MqttSessionClient(MessageRun run, String role, NodeRotation nodes) {
    super(run.shared, run.clientName(role));
    this.run = run;
    this.qos = run.destination == Destination.MQTT_QOS_2 ? 2 : 1;
    this.nodes = nodes;
  }

  @Override
  final void run() throws InterruptedException {
    while (!isStopped()) {
      try (MqttAsyncClient client =
          new MqttAsyncClient("tcp://" + nodes.next(), name(), inFlight)) {
        try {
          session(client);
        } finally {
          client.disconnectForcibly(0, 0, false);
        }
      } catch (MqttException e) {
        Thread.sleep(NodeRotation.RETRY_MILLIS);
      }
    }
  }

  /** Calls {@link #connect}, and works until the client is stopped or disconnected. */
  abstract void session(MqttAsyncClient client) throws MqttException;

  final void connect(MqttAsyncClient client) throws MqttException {
    MqttConnectOptions options = new MqttConnectOptions();
    options.setMqttVersion(MqttConnectOptions.MQTT_VERSION_3_1_1);
    options.setCleanSession(false);
    options.setKeepAliveInterval(KEEP_ALIVE_SECONDS);
    options.setConnectionTimeout(NodeRotation.CONNECT_MILLIS / 1_000);
    IMqttToken connected = client.connect(options);
    connected.waitForCompletion(NodeRotation.TIMEOUT_MILLIS);
    if (hasSession) {
      run.log.add(new Resumed(run.now(), name(), connected.getSessionPresent()));
    }
    hasSession = true;
  }
}
