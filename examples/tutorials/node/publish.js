import amqp from "amqplib";

const [key, message] = process.argv.slice(2);
const connection = await amqp.connect("amqp://127.0.0.1");
const channel = await connection.createConfirmChannel();
await channel.assertExchange("shop", "topic", { durable: true });
channel.publish("shop", key, Buffer.from(message));
await channel.waitForConfirms();
await connection.close();
