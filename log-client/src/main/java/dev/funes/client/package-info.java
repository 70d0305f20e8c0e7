/**
 * The Java client of Funes.
 *
 * <ul>
 *   <li>{@link dev.funes.client.Producer} writes records.
 *   <li>{@link dev.funes.client.Consumer} reads records and commits offsets.
 *   <li>{@link dev.funes.client.TransactionalProducer} writes records and offsets atomically, and
 *       {@link dev.funes.client.Pipeline} consumes, transforms and produces exactly once.
 *   <li>{@link dev.funes.client.QueueConsumer} takes records from a work queue.
 *   <li>{@link dev.funes.client.Admin} manages topics, queues, consumer groups and the cluster.
 *   <li>{@link dev.funes.client.Replay} reads a fixed range in a repeatable order, and {@link
 *       dev.funes.client.ReplayCopy} copies it to a topic.
 *   <li>{@link dev.funes.client.Requester} and {@link dev.funes.client.Replier} implement
 *       request-reply over topics.
 * </ul>
 *
 * <p>Each client is opened with a {@link dev.funes.client.ClientConfig} and must be closed. Clients
 * discover nodes and partition leaders automatically, and retry through leader changes and node
 * failures until their timeouts expire. A permanent failure is reported as a {@link
 * dev.funes.client.FunesException} with a stable {@link dev.funes.client.ErrorCode}.
 *
 * <p>Parameters and results are non-null unless annotated {@code @Nullable}. The record classes of
 * this package are immutable, except that byte arrays are not copied. The public API exposes no
 * gRPC or protobuf types.
 */
@NullMarked
package dev.funes.client;

import org.jspecify.annotations.NullMarked;
