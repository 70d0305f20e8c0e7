package dev.funes.state;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBufferManager;

/**
 * Opens RocksDB with options for the keyed state: small values, small writes and no write-ahead
 * log.
 */
final class StateDatabase {
  private static final long CACHE_BYTES = 32L << 20;

  /** A block that exceeds its shard is never cached, and the default shard has only 512 KiB. */
  private static final int CACHE_SHARD_BITS = 2;

  private static final long WRITE_BUFFERS_BYTES = 24L << 20;
  private static final long WRITE_BUFFER_BYTES = 4L << 20;

  /** Each merge of a few write buffers rewrites the base level, which has 256 MiB by default. */
  private static final long BASE_LEVEL_BYTES = 8 * WRITE_BUFFER_BYTES;

  private static final long INFO_LOG_BYTES_MAX = 1L << 20;
  private static final int OPEN_FILES_MAX = 128;
  private static final double FILTER_BITS_PER_KEY = 10;

  /** Fixed, because the previous release must read the tables during an upgrade or a rollback. */
  private static final int TABLE_FORMAT_VERSION = 7;

  /**
   * One budget for all Raft groups of the node, however many there are; the buffers count against
   * the cache.
   */
  private static final Cache CACHE;

  private static final WriteBufferManager WRITE_BUFFERS;

  static {
    RocksDB.loadLibrary();
    CACHE = new LRUCache(CACHE_BYTES, CACHE_SHARD_BITS);
    WRITE_BUFFERS = new WriteBufferManager(WRITE_BUFFERS_BYTES, CACHE);
  }

  private StateDatabase() {}

  /** A database and its options, which must be closed after it. */
  record Opened(RocksDB database, Options options) {}

  /**
   * @param isCopy true for a copy of a checkpoint: the database must exist, and compaction is off
   *     until {@link #compact}
   */
  static Opened open(Path directory, boolean isCopy) throws IOException {
    Files.createDirectories(directory);
    Options options =
        new Options()
            .setCreateIfMissing(!isCopy)
            .setDisableAutoCompactions(isCopy)
            .setWriteBufferManager(WRITE_BUFFERS)
            .setWriteBufferSize(WRITE_BUFFER_BYTES)
            .setMaxBytesForLevelBase(BASE_LEVEL_BYTES)
            .setMaxOpenFiles(OPEN_FILES_MAX)
            .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
            .setMaxLogFileSize(INFO_LOG_BYTES_MAX)
            .setKeepLogFileNum(1)
            .setTableCacheNumshardbits(0) // By default, each of 64 shards would hold two files.
            .setTableFormatConfig(tableFormat());
    try {
      return new Opened(RocksDB.open(options, directory.toString()), options);
    } catch (RocksDBException e) {
      options.close();
      throw failure(directory, "could not be opened", e);
    }
  }

  /**
   * An open file keeps its filter and index in memory, about two bytes per key. In the cache, a
   * large one would be evicted at once and read again by every lookup. Filters are not partitioned,
   * because a restore then misses some corruption.
   */
  private static BlockBasedTableConfig tableFormat() {
    return new BlockBasedTableConfig()
        .setFormatVersion(TABLE_FORMAT_VERSION)
        .setBlockCache(CACHE)
        .setFilterPolicy(new BloomFilter(FILTER_BITS_PER_KEY))
        .setCacheIndexAndFilterBlocks(false);
  }

  /** Lets a database that was opened as a copy compact its tables from now on. */
  static void compact(RocksDB database) throws RocksDBException {
    database.enableAutoCompaction(List.of(database.getDefaultColumnFamily()));
  }

  static IOException failure(Path directory, String what, RocksDBException cause) {
    return new IOException(directory + " " + what + ": " + cause.getMessage(), cause);
  }
}
