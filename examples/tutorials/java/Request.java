import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.DeliverCallback;

void main(String[] args) throws Exception {
  try (var connection = new ConnectionFactory().newConnection()) {
    var channel = connection.createChannel();
    channel.queueDeclare("prices", true, false, false, null);
    var inbox = channel.queueDeclare().getQueue();
    var id = UUID.randomUUID().toString();
    var request =
        new BasicProperties.Builder().replyTo(inbox).correlationId(id).expiration("30000").build();
    channel.basicPublish("", "prices", request, args[0].getBytes());
    var price = new CompletableFuture<String>();
    DeliverCallback match =
        (_, reply) -> {
          if (id.equals(reply.getProperties().getCorrelationId())) {
            price.complete(new String(reply.getBody()));
          }
        };
    channel.basicConsume(inbox, true, match, _ -> price.cancel(false));
    IO.println(price.get(30, TimeUnit.SECONDS));
  }
}
