// Sends a message to a queue: through the default exchange if AMQP declared it, or else to its topic.
import { publish } from "../exchanges/actions.js";
import { html } from "../lib.js";
import { openProduceDialog } from "../records/produce.js";
import { icon } from "../ui/icons.js";
import { toast } from "../ui/toast.js";

/** @param {Api.Queue} queue */
export function publishButton({ vhost, amqpName, topic }) {
  async function open() {
    if (vhost !== null && amqpName !== null) return publish({ vhost, name: "amq.default" }, amqpName);
    const produced = await openProduceDialog(topic);
    if (produced) toast(`Produced to partition ${produced.partition} at offset ${produced.offset}.`);
  }
  return html`<button type="button" class="button primary" @click=${open}>${icon("send")} Publish</button>`;
}
