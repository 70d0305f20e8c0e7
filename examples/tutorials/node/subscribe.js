import amqp from "amqplib";

const [queue, pattern] = process.argv.slice(2);
const connection = await amqp.connect("amqp://127.0.0.1");
const channel = await connection.createChannel();
await channel.assertExchange("shop", "topic", { durable: true });
await channel.assertQueue(queue, { durable: true });
await channel.bindQueue(queue, "shop", pattern);
console.log("subscribed to", pattern);
await channel.consume(queue, (message) => {
  if (!message) throw new Error("consumer cancelled");
  console.log(`${message.fields.routingKey}: ${message.content}`);
  channel.ack(message);
});
