import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.DeliverCallback;

void main(String[] args) throws Exception {
  var queue = args[0];
  var channel = new ConnectionFactory().newConnection().createChannel();
  channel.queueDeclare(queue, /* durable= */ true, false, false, null);
  DeliverCallback print =
      (_, message) -> {
        IO.println("received " + new String(message.getBody()));
        channel.basicAck(message.getEnvelope().getDeliveryTag(), false);
      };
  channel.basicConsume(queue, /* autoAck= */ false, print, _ -> System.exit(1));
}
