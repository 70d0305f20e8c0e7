import com.rabbitmq.client.ConnectionFactory;

void main(String[] args) throws Exception {
  try (var connection = new ConnectionFactory().newConnection()) {
    var channel = connection.createChannel();
    channel.exchangeDeclare("shop", "topic", true);
    channel.confirmSelect();
    channel.basicPublish("shop", args[0], null, args[1].getBytes());
    channel.waitForConfirmsOrDie();
  }
}
