package dev.funes.aws.transport;

import dev.funes.gateway.Gateway;
import dev.funes.listener.KnownHosts;
import dev.funes.broker.ListenerContext;
/** What the connections of the port share. */
record Transport(ListenerContext node, Gateway gateway, Services services, KnownHosts hosts) {}
