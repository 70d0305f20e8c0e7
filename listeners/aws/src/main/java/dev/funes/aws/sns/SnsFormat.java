package dev.funes.aws.sns;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.funes.aws.api.AwsText;
import dev.funes.gateway.Message;
import dev.funes.gateway.Notification;
import dev.funes.gateway.NotificationFormat;
import dev.funes.proto.v1.Exchange;
import dev.funes.proto.v1.Subscriber;

/** Gives the gateway the message formats of SNS. Thread-safe. */
public final class SnsFormat implements NotificationFormat {
  @Override
  public Notification read(Exchange exchange, Message message, long timestampMillis) {
    return new SnsNotification(exchange, message, timestampMillis);
  }

  @Override
  public Notification.Post confirmation(Exchange exchange, Subscriber subscriber) {
    String id = AwsText.newId();
    String arn = SnsArns.topic(exchange.getName());
    String type = "SubscriptionConfirmation";
    ObjectNode body =
        SnsEnvelopes.start(type, id, exchange, subscriber.getRequestedMillis())
            .put("Token", subscriber.getToken())
            .put("Message", "To receive the messages of " + arn + ", open the SubscribeURL.")
            .put(
                "SubscribeURL",
                SnsEnvelopes.link(subscriber, "ConfirmSubscription", "TopicArn", arn)
                    + "&Token="
                    + subscriber.getToken());
    return new Notification.Post(
        SnsEnvelopes.httpHeaders(type, id, exchange, subscriber), SnsEnvelopes.bytes(body));
  }

  @Override
  public Pacing pacing(Exchange exchange, Subscriber subscriber) {
    return DeliveryPolicy.of(exchange, subscriber).pacing();
  }
}
