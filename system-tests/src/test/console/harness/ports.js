import { randomInt } from "node:crypto";
import { createServer } from "node:net";

// Below the range of outgoing connections, so that the port of a killed node stays free.
const FIRST = 22_000;
const COUNT = 10_000;
let next = randomInt(COUNT);

/** Returns a loopback port that is free now and that this process has not returned before. */
export async function freePort() {
  for (let tries = 0; tries < COUNT; tries++) {
    const port = FIRST + (next++ % COUNT);
    if (await isFree(port)) {
      return port;
    }
  }
  throw new Error(`no free port from ${FIRST} to ${FIRST + COUNT - 1}`);
}

function isFree(port) {
  return new Promise((resolve) => {
    const server = createServer();
    server.once("error", () => resolve(false));
    server.listen(port, "127.0.0.1", () => server.close(() => resolve(true)));
  });
}
