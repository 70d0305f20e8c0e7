// The six patterns of AmqpClientsTest with amqplib. Each prints one line with what arrived.
import console from "node:console";
import { Buffer } from "node:buffer";
import process from "node:process";
import amqp from "amqplib";

async function connect(url) {
  const connection = await amqp.connect(url);
  return { connection, channel: await connection.createConfirmChannel() };
}

async function publish(channel, exchange, key, text, options = {}) {
  channel.publish(exchange, key, Buffer.from(text), options);
  await channel.waitForConfirms();
}

async function receive(channel, queue, count, acknowledge = true) {
  const messages = [];
  let complete;
  const completed = new Promise((resolve) => (complete = resolve));
  const { consumerTag } = await channel.consume(queue, (message) => {
    if (acknowledge) channel.ack(message);
    if (messages.push(message) === count) complete();
  });
  await completed;
  await channel.cancel(consumerTag);
  return messages;
}

async function take(channel, queue, count) {
  return (await receive(channel, queue, count)).map((message) => message.content).join("+");
}

async function simple(sender, receiver) {
  await sender.assertQueue("node.hello", { durable: false });
  await publish(sender, "", "node.hello", "grüße");
  return take(receiver, "node.hello", 1);
}

// A worker disconnects without an ack, and another one gets its task.
async function work(sender, receiver, url) {
  await sender.assertQueue("node.tasks", { durable: true });
  for (const task of ["a", "b", "c"]) {
    await publish(sender, "", "node.tasks", task, { persistent: true });
  }
  const quitter = await connect(url);
  await quitter.channel.prefetch(1);
  await receive(quitter.channel, "node.tasks", 1, false);
  await receiver.prefetch(1);
  const others = await take(receiver, "node.tasks", 2);
  await quitter.connection.close();
  const [again] = await receive(receiver, "node.tasks", 1);
  return `${others} ${again.content} redelivered=${again.fields.redelivered}`;
}

// Each subscription has the binding keys of a subscriber, and how many messages it expects.
async function routed(sender, receiver, type, subscriptions, keys) {
  const exchange = `node.${type}`;
  await receiver.assertExchange(exchange, type, { durable: false });
  const queues = [];
  for (const [bound, count] of subscriptions) {
    const { queue } = await receiver.assertQueue("", { exclusive: true });
    for (const key of bound) await receiver.bindQueue(queue, exchange, key);
    queues.push([queue, count]);
  }
  for (const key of keys) await publish(sender, exchange, key, key);
  const received = [];
  for (const [queue, count] of queues) received.push(await take(receiver, queue, count));
  return received.join(" ");
}

// The reply uses direct reply-to.
async function rpc(client, server) {
  const replyTo = "amq.rabbitmq.reply-to";
  await server.assertQueue("node.rpc", { durable: false });
  let replied;
  const reply = new Promise((resolve) => (replied = resolve));
  await client.consume(replyTo, replied, { noAck: true });
  await publish(client, "", "node.rpc", "12", { replyTo, correlationId: "call-1" });
  const [{ content, properties }] = await receive(server, "node.rpc", 1);
  await publish(server, "", properties.replyTo, String(Number(content) ** 2), {
    correlationId: properties.correlationId,
  });
  const message = await reply;
  return `${message.properties.correlationId} ${message.content}`;
}

const urls = process.argv.slice(2);
const clients = await Promise.all(urls.map(connect));
const both = clients.map((client) => client.channel);
console.log("simple", await simple(...both));
console.log("work", await work(...both, urls[0]));
const everything = [[""], 2];
console.log("fanout", await routed(...both, "fanout", [everything, everything], ["x", "y"]));
const levels = [
  [["error"], 1],
  [["info", "error"], 2],
];
console.log("direct", await routed(...both, "direct", levels, ["debug", "info", "error"]));
const sources = [
  [["*.eu.*"], 1],
  [["order.#", "*.*.paid"], 3],
];
const keys = ["user.eu", "order", "order.eu.paid", "refund.us.paid"];
console.log("topic", await routed(...both, "topic", sources, keys));
console.log("rpc", await rpc(...both));
await Promise.all(clients.map((client) => client.connection.close()));
