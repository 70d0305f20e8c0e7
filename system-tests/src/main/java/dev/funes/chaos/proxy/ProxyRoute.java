package dev.funes.chaos.proxy;

import io.grpc.Channel;
import java.util.concurrent.ScheduledExecutorService;

/** The shared state of the calls to one node. */
record ProxyRoute(
    Channel channel,
    ProxyBehavior lies,
    ProxyAddresses addresses,
    ScheduledExecutorService timer) {}
