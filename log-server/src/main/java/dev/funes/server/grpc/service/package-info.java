/**
 * The gRPC API for clients. Each service decodes a request, calls the broker and encodes the
 * result. Expected outcomes are fields of responses; other errors are statuses with an {@code
 * Error} among their details.
 */
@NullMarked
package dev.funes.server.grpc.service;

import org.jspecify.annotations.NullMarked;
