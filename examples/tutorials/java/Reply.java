import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.Delivery;

void main() throws Exception {
  var prices = Map.of("tea", "3.50", "cake", "4.20");
  try (var connection = new ConnectionFactory().newConnection()) {
    var channel = connection.createChannel();
    channel.queueDeclare("prices", true, false, false, null);
    channel.confirmSelect();
    channel.basicQos(1);
    var requests = new LinkedBlockingQueue<Delivery>();
    channel.basicConsume("prices", false, (_, next) -> requests.add(next), _ -> System.exit(1));
    IO.println("ready");
    while (true) {
      var delivery = requests.take();
      var request = delivery.getProperties();
      if (request.getReplyTo() != null) {
        var price = prices.getOrDefault(new String(delivery.getBody()), "unknown");
        var properties = new BasicProperties.Builder().correlationId(request.getCorrelationId());
        channel.basicPublish("", request.getReplyTo(), properties.build(), price.getBytes());
        channel.waitForConfirmsOrDie();
      }
      channel.basicAck(delivery.getEnvelope().getDeliveryTag(), false);
    }
  }
}
