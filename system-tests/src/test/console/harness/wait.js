import { setTimeout as sleep } from "node:timers/promises";

/** How long a test waits for one condition. It is generous because CI machines are heavily loaded. */
export const WAIT_MILLIS = 60_000;

/** Calls `check` until it does not throw, and returns its result. After the limit, throws its last error. */
export async function eventually(check, limitMillis = WAIT_MILLIS) {
  const deadline = performance.now() + limitMillis;
  for (;;) {
    try {
      return await check();
    } catch (error) {
      if (performance.now() > deadline) {
        throw error;
      }
      await sleep(100);
    }
  }
}
