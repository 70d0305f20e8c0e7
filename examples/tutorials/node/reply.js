import amqp from "amqplib";

const prices = new Map(Object.entries({ tea: "3.50", cake: "4.20" }));

const connection = await amqp.connect("amqp://127.0.0.1");
const channel = await connection.createConfirmChannel();
await channel.assertQueue("prices", { durable: true });
await channel.prefetch(1);
console.log("ready");
await channel.consume("prices", async (request) => {
  if (!request) throw new Error("consumer cancelled");
  const { replyTo, correlationId } = request.properties;
  if (replyTo) {
    const price = prices.get(request.content.toString()) ?? "unknown";
    channel.sendToQueue(replyTo, Buffer.from(price), { correlationId });
    await channel.waitForConfirms();
  }
  channel.ack(request);
});
