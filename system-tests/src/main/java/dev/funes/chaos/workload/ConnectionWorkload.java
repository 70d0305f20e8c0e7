package dev.funes.chaos.workload;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.ShutdownSignalException;
import dev.funes.chaos.cluster.ChaosCluster;
import dev.funes.chaos.cluster.ChaosNode;
import dev.funes.chaos.cluster.NodeNetwork;
import dev.funes.chaos.history.ConnectionOp;
import dev.funes.chaos.history.ConnectionOp.Connected;
import dev.funes.chaos.history.ConnectionOp.Disconnected;
import dev.funes.chaos.history.ConnectionOp.WillReceived;
import dev.funes.chaos.history.EventLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.eclipse.paho.client.mqttv3.IMqttDeliveryToken;
import org.eclipse.paho.client.mqttv3.MqttCallback;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.eclipse.paho.client.mqttv3.MqttMessage;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;

/**
 * Clients that stay connected to one node and send only heartbeats. The other clients leave a node
 * after a short timeout, which hides whether the node would have closed their connections. The
 * cluster must serve AMQP and MQTT.
 */
public final class ConnectionWorkload implements ExtraWorkload {
  private static final String WILLS = "chaos/wills";

  /** Enough for the sessions of each node to be in several Raft groups. */
  private static final int DEVICES_PER_NODE = 3;

  private static final int KEEP_ALIVE_SECONDS = 5;
  private static final long POLL_MILLIS = 200;

  private final WorkloadContext shared;
  private final EventLog<ConnectionOp> events;
  private final HealingWaits waits;
  private final AtomicLong ids = new AtomicLong();
  private final List<WorkloadClient> clients = new ArrayList<>();
  private final Set<String> started = ConcurrentHashMap.newKeySet();

  private ConnectionWorkload(WorkloadContext shared) {
    this.shared = shared;
    this.events = EventLog.open(shared.dir, ConnectionOp.class);
    this.waits = new HealingWaits(shared, "connections");
  }

  /** Starts an AMQP client and some MQTT devices for each node, and a subscriber to their wills. */
  public static ConnectionWorkload start(Workload beside, ChaosCluster cluster) {
    ConnectionWorkload workload = new ConnectionWorkload(beside.shared());
    cluster.nodes().forEach(workload::addClients);
    NodeRotation nodes =
        new NodeRotation(() -> cluster.addresses(NodeNetwork.NodeAddress::mqttPort), 0);
    workload.clients.add(workload.new WillSubscriber(nodes));
    workload.clients.forEach(WorkloadClient::start);
    return workload;
  }

  private void addClients(ChaosNode node) {
    clients.add(new AmqpClient(node));
    for (int i = 0; i < DEVICES_PER_NODE; i++) {
      clients.add(new Device(node, i));
    }
  }

  @Override
  public List<String> topics() {
    return List.of();
  }

  @Override
  public void awaitStarted() {
    waits.require("the idle clients to connect", () -> started.size() == clients.size());
  }

  @Override
  public void stopWriting() {
    clients.forEach(WorkloadClient::stop);
  }

  @Override
  public void settle() {
    waits.stop(clients);
  }

  @Override
  public void close() {
    clients.forEach(WorkloadClient::stop);
    waits.close();
    events.close();
  }

  /** Connects again whenever its connection ends. */
  private abstract class IdleClient extends WorkloadClient {
    IdleClient(String name) {
      super(shared, name);
    }

    @Override
    final void run() {
      while (!isStopped()) {
        try {
          session();
        } catch (IOException | TimeoutException | ShutdownSignalException | MqttException e) {
          // The node is down, or rejects clients.
        }
        pause(NodeRotation.CONNECT_MILLIS);
      }
    }

    abstract void session() throws IOException, TimeoutException, MqttException;

    final void stayWhile(BooleanSupplier connected) {
      started.add(name());
      while (!isStopped() && connected.getAsBoolean()) {
        pause(POLL_MILLIS);
      }
    }

    final void record(long id, ChaosNode node, BooleanSupplier connected) {
      events.add(new Connected(shared.clock.nanos(), id, name(), node.id()));
      stayWhile(connected);
      events.add(new Disconnected(shared.clock.nanos(), id));
    }

    final MqttClient mqtt(String address) throws MqttException {
      MqttClient client = new MqttClient("tcp://" + address, name(), new MemoryPersistence());
      client.setTimeToWait(NodeRotation.TIMEOUT_MILLIS);
      return client;
    }

    static MqttConnectOptions persistentSession() {
      MqttConnectOptions options = new MqttConnectOptions();
      options.setMqttVersion(MqttConnectOptions.MQTT_VERSION_3_1_1);
      options.setCleanSession(false);
      options.setKeepAliveInterval(KEEP_ALIVE_SECONDS);
      options.setConnectionTimeout(NodeRotation.CONNECT_MILLIS / 1_000);
      return options;
    }
  }

  private final class AmqpClient extends IdleClient {
    private final ChaosNode node;
    private final AmqpConnections connections;

    AmqpClient(ChaosNode node) {
      super("amqp-idle-" + node.id());
      this.node = node;
      List<String> address = List.of(node.address().host() + ":" + node.address().amqpPort());
      this.connections = new AmqpConnections(new NodeRotation(() -> address, 0));
    }

    @Override
    void session() throws IOException, TimeoutException {
      Channel channel = connections.open();
      try {
        record(ids.incrementAndGet(), node, channel::isOpen);
      } finally {
        AmqpConnections.close(channel);
      }
    }
  }

  /** The will of each of its connections has that connection's id. */
  private final class Device extends IdleClient {
    private final ChaosNode node;

    Device(ChaosNode node, int number) {
      super("mqtt-device-" + node.id() + "-" + number);
      this.node = node;
    }

    @Override
    void session() throws MqttException {
      long id = ids.incrementAndGet();
      MqttConnectOptions options = persistentSession();
      options.setWill(WILLS, IdValues.SMALL.bytes(id), 1, false);
      try (MqttClient client = mqtt(node.address().host() + ":" + node.address().mqttPort())) {
        try {
          client.connect(options);
          record(id, node, client::isConnected);
        } finally {
          client.disconnectForcibly(0, 0, false);
        }
      }
    }
  }

  private final class WillSubscriber extends IdleClient implements MqttCallback {
    private final NodeRotation nodes;

    WillSubscriber(NodeRotation nodes) {
      super("mqtt-wills");
      this.nodes = nodes;
    }

    @Override
    void session() throws MqttException {
      try (MqttClient client = mqtt(nodes.next())) {
        try {
          client.setCallback(this);
          client.connect(persistentSession());
          client.subscribe(WILLS, 1);
          stayWhile(client::isConnected);
        } finally {
          client.disconnectForcibly(0, 0, false);
        }
      }
    }

    @Override
    public void messageArrived(String topic, MqttMessage message) {
      events.add(new WillReceived(shared.clock.nanos(), IdValues.SMALL.id(message.getPayload())));
    }

    @Override
    public void connectionLost(Throwable cause) {}

    @Override
    public void deliveryComplete(IMqttDeliveryToken token) {}
  }
}
