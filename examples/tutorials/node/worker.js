import { stat } from "node:fs/promises";
import amqp from "amqplib";

const connection = await amqp.connect("amqp://127.0.0.1");
const channel = await connection.createChannel();
await channel.prefetch(1);
await channel.consume("jobs", async (job) => {
  if (!job) throw new Error("consumer cancelled");
  const file = job.content.toString();
  try {
    console.log(`${file} has ${(await stat(file)).size} bytes`);
  } catch {
    const earlier = job.properties.headers?.["x-delivery-count"] ?? 0;
    console.log(`${file} failed on attempt ${earlier + 1}`);
    channel.reject(job, true);
    return;
  }
  channel.ack(job);
});
