package dev.funes.broker.log;

import dev.funes.broker.quota.FetchBytes;
import dev.funes.broker.select.BlockFilters;
import dev.funes.broker.select.TimeBounds;
import dev.funes.filter.ValueDecoder;
import dev.funes.security.Principal;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;

/**
 * The resources that all fetches of a node share.
 *
 * @param executor runs the fetches without a filter
 * @param filterExecutor runs those with a filter, so that an expensive filter delays only other
 *     filtered fetches
 * @param selectExecutor runs those with only a selector or times, which may read more than they
 *     send
 * @param decoders gives the filters of a principal and its host the fields of records that have a
 *     schema
 * @param bytes counts the responses that are buffered for slow clients
 */
public record FetchContext(
    Executor executor,
    Executor filterExecutor,
    Executor selectExecutor,
    BlockFilters blockFilters,
    TimeBounds timeBounds,
    BiFunction<Principal, String, ValueDecoder> decoders,
    FetchBytes bytes) {}
