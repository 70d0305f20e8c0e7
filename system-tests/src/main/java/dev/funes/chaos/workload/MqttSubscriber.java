package dev.funes.chaos.workload;

import dev.funes.chaos.history.MessageOp.Received;
import org.eclipse.paho.client.mqttv3.IMqttDeliveryToken;
import org.eclipse.paho.client.mqttv3.MqttAsyncClient;
import org.eclipse.paho.client.mqttv3.MqttCallback;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.eclipse.paho.client.mqttv3.MqttMessage;

/** Subscribes once, and relies on its session from then on. */
final class MqttSubscriber extends MqttSessionClient implements MqttCallback {
  private static final long POLL_MILLIS = 100;

  private volatile boolean subscribed;

  MqttSubscriber(MessageRun run, NodeRotation nodes) {
    super(run, "subscriber", nodes);
  }

  boolean hasSubscribed() {
    return subscribed;
  }

  @Override
  void session(MqttAsyncClient client) throws MqttException {
    client.setCallback(this);
    connect(client);
    if (!subscribed) {
      client
          .subscribe(run.destination.address(), qos)
          .waitForCompletion(NodeRotation.TIMEOUT_MILLIS);
      subscribed = true;
      return; // Even a run without faults moves the session to another node.
    }
    while (!isStopped() && client.isConnected()) {
      pause(POLL_MILLIS);
    }
  }

  @Override
  public void messageArrived(String topic, MqttMessage message) {
    long id = IdValues.SMALL.id(message.getPayload());
    long now = run.now();
    run.log.add(new Received(now, now, run.destination, id, 0));
    run.consumed(id);
  }

  @Override
  public void connectionLost(Throwable cause) {}

  @Override
  public void deliveryComplete(IMqttDeliveryToken token) {}
}
