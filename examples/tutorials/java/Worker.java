import com.rabbitmq.client.Channel;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.Delivery;

void main() throws Exception {
  var channel = new ConnectionFactory().newConnection().createChannel();
  channel.basicQos(1);
  channel.basicConsume("jobs", false, (_, job) -> work(channel, job), _ -> System.exit(1));
}

void work(Channel channel, Delivery job) throws IOException {
  var file = new String(job.getBody());
  long tag = job.getEnvelope().getDeliveryTag();
  try {
    IO.println(file + " has " + Files.size(Path.of(file)) + " bytes");
  } catch (IOException | InvalidPathException _) {
    var headers = job.getProperties().getHeaders();
    var earlier = (Number) (headers == null ? 0 : headers.getOrDefault("x-delivery-count", 0));
    IO.println(file + " failed on attempt " + (earlier.intValue() + 1));
    channel.basicReject(tag, /* requeue= */ true);
    return;
  }
  channel.basicAck(tag, false);
}
