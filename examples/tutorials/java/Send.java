import com.rabbitmq.client.ConnectionFactory;

void main(String[] args) throws Exception {
  var queue = args[0];
  try (var connection = new ConnectionFactory().newConnection()) {
    var channel = connection.createChannel();
    channel.queueDeclare(queue, /* durable= */ true, false, false, null);
    channel.confirmSelect();
    for (var message : List.of(args).subList(1, args.length)) {
      channel.basicPublish("", queue, null, message.getBytes());
      channel.waitForConfirmsOrDie();
      IO.println("sent " + message);
    }
  }
}
