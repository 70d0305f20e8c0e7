import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.DeliverCallback;

void main(String[] args) throws Exception {
  var queue = args[0];
  var pattern = args[1];
  var channel = new ConnectionFactory().newConnection().createChannel();
  channel.exchangeDeclare("shop", "topic", true);
  channel.queueDeclare(queue, true, false, false, null);
  channel.queueBind(queue, "shop", pattern);
  IO.println("subscribed to " + pattern);
  DeliverCallback print =
      (_, message) -> {
        IO.println(message.getEnvelope().getRoutingKey() + ": " + new String(message.getBody()));
        channel.basicAck(message.getEnvelope().getDeliveryTag(), false);
      };
  channel.basicConsume(queue, false, print, _ -> System.exit(1));
}
