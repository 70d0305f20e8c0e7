// The topics, producers and consumers of an imaginary shop.
import assert from "node:assert/strict";
import { randomInt, randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { eventually } from "../harness/wait.js";

const JOIN_MILLIS = 300_000;
const DAY_MILLIS = 86_400_000;

const pick = (...values) => values[randomInt(values.length)];
const customer = () => `customer-${randomInt(100, 400)}`;
const order = () => `order-${randomInt(10_000, 99_999)}`;
const sku = () => `SKU-${randomInt(1000, 1200)}`;
const json = (key, value) => ({
  key,
  value: JSON.stringify(value),
  headers: [{ name: "trace-id", value: randomUUID().slice(0, 18) }],
});

/** Each topic has its partition count, its mean number of records per second, and a function that makes a record. */
const TOPICS = {
  "page-views": {
    partitions: 12,
    rate: 30,
    configs: { "retention.ms": DAY_MILLIS },
    record: () =>
      json(customer(), { path: pick("/", "/cart", "/search", `/products/${sku()}`), millis: randomInt(900) }),
  },
  orders: {
    partitions: 6,
    rate: 12,
    configs: { "retention.ms": 30 * DAY_MILLIS },
    record: () =>
      json(customer(), {
        id: order(),
        status: pick("placed", "placed", "paid", "cancelled"),
        items: [{ sku: sku(), quantity: randomInt(1, 4) }],
        total: randomInt(500, 40_000) / 100,
      }),
  },
  payments: {
    partitions: 6,
    rate: 8,
    configs: { "retention.ms": -1 },
    record: () => json(order(), { method: pick("card", "card", "transfer"), amount: randomInt(500, 40_000) / 100 }),
  },
  "inventory.updates": { partitions: 3, rate: 5, record: () => json(sku(), { change: randomInt(-3, 10) }) },
  shipments: {
    partitions: 3,
    rate: 2,
    record: () => ({
      key: order(),
      value: `<shipment carrier="${pick("post", "express")}"><kg>${randomInt(1, 20)}</kg></shipment>`,
    }),
  },
  "orders.dead-letters": { partitions: 1, rate: 0 },
};

const CONSUMERS = {
  billing: ["orders", "payments"],
  fulfillment: ["orders", "inventory.updates", "shipments"],
  recommendations: ["page-views"],
};

/** Groups without members, which commit the end offsets of their topics once in this many seconds. */
const BATCH_JOBS = [
  { group: "warehouse-export", topics: ["orders", "page-views"], seconds: 100 },
  { group: "fraud-check", topics: ["payments"], seconds: 8 },
];

/** Creates the topics, and keeps producing and consuming until the process ends. */
export async function runTraffic(cluster) {
  for (const [name, { partitions, configs = {} }] of Object.entries(TOPICS)) {
    await cluster.api("POST", "/topics", { name, partitionCount: partitions, configs });
  }
  await cluster.api("POST", "/queues", { name: "receipts", topic: "payments", orderedByKey: true });
  await cluster.amqp(declareAlerts);
  for (const [group, topics] of Object.entries(CONSUMERS)) {
    cluster.startCommand("consume", "--timeout", "2m", "--group", group, ...topics);
  }
  await eventually(async () => {
    const { total } = await cluster.api("GET", "/groups?state=stable");
    assert.equal(total, Object.keys(CONSUMERS).length, "the consumers have not joined");
  }, JOIN_MILLIS);
  for (let second = 0; ; second++) {
    const jobs = BATCH_JOBS.filter(({ seconds }) => second % seconds === 0).map((job) => commitEnds(cluster, job));
    const batches = Object.entries(TOPICS).map(([name, topic], i) =>
      produce(cluster, name, topic, second, 1 + (i % 3)),
    );
    // Failures are expected while a node is down.
    const requests = [...jobs, ...batches, sendReceipts(cluster)].map((request) =>
      request.catch((error) => console.error(error.message)),
    );
    await Promise.all([...requests, sleep(1000)]);
  }
}

async function produce(cluster, name, { rate, record }, second, node) {
  const wave = 1 + 0.3 * Math.sin(second / 70) + 0.12 * Math.sin(second / 17 + rate) + 0.2 * (Math.random() - 0.5);
  const records = Array.from({ length: Math.round(rate * wave) }, record ?? Object);
  if (records.length === 0) return;
  const response = await fetch(`${cluster.url(node)}/api/v1/topics/${name}/records`, {
    method: "POST",
    headers: { "content-type": "application/vnd.funes.records+json" },
    body: JSON.stringify({ records }),
  });
  const text = await response.text();
  if (!response.ok) throw new Error(`cannot produce to ${name}: ${JSON.parse(text).detail}`);
}

async function declareAlerts(channel) {
  await channel.assertExchange("alerts", "topic");
  await channel.assertQueue("alerts:on-call");
  await channel.bindQueue("alerts:on-call", "alerts", "*.critical");
  channel.publish("alerts", "payments.critical", Buffer.from("The card gateway is slow"));
  await channel.waitForConfirms();
}

async function sendReceipts(cluster) {
  const { records } = await cluster.api("POST", "/queues/receipts/receive?limit=10");
  const settlements = records.map(({ queue: { receipt } }) =>
    randomInt(40) === 0
      ? { receipt, action: "reject", reason: "The customer has no address" }
      : { receipt, action: "ack" },
  );
  if (settlements.length > 0) await cluster.api("POST", "/queues/receipts/settle", { settlements });
}

async function commitEnds(cluster, { group, topics }) {
  const offsets = [];
  for (const topic of topics) {
    const { partitions } = await cluster.api("GET", `/topics/${topic}/partitions`);
    offsets.push(...partitions.map(({ partition, endOffset }) => ({ topic, partition, offset: endOffset ?? 0 })));
  }
  await cluster.api("POST", `/groups/${group}/offsets`, { offsets });
}
