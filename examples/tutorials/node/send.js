import amqp from "amqplib";

const [queue, ...messages] = process.argv.slice(2);
const connection = await amqp.connect("amqp://127.0.0.1");
const channel = await connection.createConfirmChannel();
await channel.assertQueue(queue, { durable: true });
for (const message of messages) {
  channel.sendToQueue(queue, Buffer.from(message));
  await channel.waitForConfirms();
  console.log("sent", message);
}
await connection.close();
