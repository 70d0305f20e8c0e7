import amqp from "amqplib";

const connection = await amqp.connect("amqp://127.0.0.1");
const channel = await connection.createChannel();
await channel.assertQueue("prices", { durable: true });
const inbox = await channel.assertQueue("", { exclusive: true });
const correlationId = crypto.randomUUID();
const properties = { replyTo: inbox.queue, correlationId, expiration: 30_000 };
channel.sendToQueue("prices", Buffer.from(process.argv[2]), properties);
const price = await new Promise((resolve, reject) => {
  setTimeout(reject, 30_000, new Error("no reply")).unref();
  channel.consume(
    inbox.queue,
    (reply) => {
      if (reply?.properties.correlationId === correlationId) resolve(reply.content.toString());
    },
    { noAck: true },
  );
});
console.log(price);
await connection.close();
