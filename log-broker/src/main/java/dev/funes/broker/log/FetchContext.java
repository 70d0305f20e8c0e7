package dev.funes.broker.log;

import dev.funes.broker.quota.FetchBytes;
import dev.funes.filter.ValueDecoder;
import java.util.concurrent.Executor;

/**
 * What the Fetch streams of a node share.
 *
 * @param executor where their pumps run
 * @param filterExecutor where the pumps of those with a filter run, so that an expensive one delays
 *     none but its like
 * @param decoder gives filters the fields of records that have a schema
 * @param bytes what they hold for clients that do not read
 */
public record FetchContext(
    Executor executor, Executor filterExecutor, ValueDecoder decoder, FetchBytes bytes) {}
