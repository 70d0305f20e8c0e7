package dev.funes.chaos.workload;

import org.eclipse.paho.client.mqttv3.MqttAsyncClient;
import org.eclipse.paho.client.mqttv3.MqttException;

/** Publishes one message at a time. Paho repeats an unacknowledged one when the session resumes. */
final class MqttPublisher extends MqttSessionClient {
  private final ClientPace pace;
  private final MqttSubscriber subscriber;

  MqttPublisher(MessageRun run, NodeRotation nodes, ClientPace pace, MqttSubscriber subscriber) {
    super(run, "publisher", nodes);
    this.pace = pace;
    this.subscriber = subscriber;
  }

  @Override
  void session(MqttAsyncClient client) throws MqttException {
    connect(client);
    while (!isStopped()) {
      pace.await(1, this::isStopped);
      if (subscriber.hasSubscribed()) {
        long id = run.next(0).id();
        client
            .publish(run.destination.address(), IdValues.SMALL.bytes(id), qos, false)
            .waitForCompletion(NodeRotation.TIMEOUT_MILLIS);
        run.accepted(id);
      }
    }
  }
}
