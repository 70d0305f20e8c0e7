import { once } from "node:events";
import https from "node:https";
import { pipeline } from "node:stream";

/** An HTTPS proxy on loopback that sends each request to the next node. It leaves the Host header unchanged. */
export class Balancer {
  /** The origins of the nodes that get requests. */
  targets = [];
  #turn = 0;
  #server;

  /** `tls` has the proxy's `key` and `cert`, and the `ca` of the nodes. */
  async start(port, { key, cert, ca }) {
    const agent = new https.Agent({ ca, keepAlive: true, servername: "" });
    this.#server = https.createServer({ key, cert }, (request, response) => {
      const target = this.targets[this.#turn++ % this.targets.length];
      const { method, headers, url: path } = request;
      const forwarded = https.request(target, { method, headers, path, agent }, (reply) => {
        // The page may have closed meanwhile, and pipeline throws for a destroyed stream.
        if (response.destroyed) {
          reply.destroy();
          return;
        }
        response.writeHead(reply.statusCode, reply.headers).flushHeaders();
        pipeline(reply, response, () => {});
      });
      forwarded.on("error", () => response.destroy());
      request.pipe(forwarded);
    });
    await once(this.#server.listen(port, "127.0.0.1"), "listening");
    return this;
  }

  stop() {
    this.#server.close().closeAllConnections();
  }
}
