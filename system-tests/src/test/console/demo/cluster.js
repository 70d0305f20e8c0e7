// Runs three nodes with traffic until Ctrl-C: node demo/cluster.js
import { Cluster } from "../harness/cluster.js";
import { runTraffic } from "./traffic.js";

const cluster = await new Cluster("shop").start(3);
console.log(`Console: ${cluster.url()}`);
await runTraffic(cluster);
