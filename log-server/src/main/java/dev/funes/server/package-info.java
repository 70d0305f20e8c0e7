/**
 * Configures and starts a node.
 *
 * <p>{@link dev.funes.server.NodeConfig} reads the configuration file, which is the same on every
 * node. {@link dev.funes.server.FunesNode} locks and validates the data directory, and then starts
 * the replica and the API server. {@link dev.funes.server.dev.DevCluster} runs several nodes in one
 * process. A node that cannot start throws a {@link dev.funes.server.StartException} with a
 * one-line message. This package does not use gRPC directly; {@code dev.funes.server.grpc} does.
 */
@NullMarked
package dev.funes.server;

import org.jspecify.annotations.NullMarked;
