import amqp from "amqplib";

const queue = process.argv[2];
const connection = await amqp.connect("amqp://127.0.0.1");
const channel = await connection.createChannel();
await channel.assertQueue(queue, { durable: true });
await channel.consume(queue, (message) => {
  if (!message) throw new Error("consumer cancelled");
  console.log(`received ${message.content}`);
  channel.ack(message);
});
