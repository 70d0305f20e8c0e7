// Uses stompjs over WebSocket. The arguments are the URLs of two nodes.
import process from "node:process";
import { Client } from "@stomp/stompjs";
import { WebSocket } from "ws";

function connect(url) {
  return new Promise((resolve, reject) => {
    const client = new Client({
      webSocketFactory: () => new WebSocket(url, ["v12.stomp", "v11.stomp"]),
      reconnectDelay: 0,
      onConnect: () => resolve(client),
      onWebSocketError: reject,
      onStompError: (frame) => {
        process.stderr.write(`${frame.headers.message}\n`);
        process.exit(1);
      },
    });
    client.activate();
  });
}

/** Subscribes, then publishes through the other node, and returns the delivered message. */
async function exchange(destination, message) {
  const subscribed = new Promise((resolve) => receiver.watchForReceipt(destination, resolve));
  const delivered = new Promise((resolve) =>
    receiver.subscribe(destination, resolve, { ack: "client", receipt: destination }),
  );
  await subscribed;
  sender.publish(message);
  const delivery = await delivered;
  delivery.ack();
  return delivery;
}

const [sender, receiver] = await Promise.all(process.argv.slice(2).map(connect));

const text = await exchange("/topic/js.*", { destination: "/topic/js.news", body: "grüße" });
process.stdout.write(`topic ${text.headers.destination} ${text.body}\n`);

const binaryBody = Uint8Array.of(0, 255, 0, 10);
const binary = await exchange("/queue/js", { destination: "/queue/js", binaryBody });
process.stdout.write(`queue ${binary.binaryBody.join(",")}\n`);

await Promise.all([sender.deactivate(), receiver.deactivate()]);
