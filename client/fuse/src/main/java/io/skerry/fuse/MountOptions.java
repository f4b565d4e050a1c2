package io.skerry.fuse;

import io.skerry.fuse.linux.MountFlag;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;

/// How a directory of a cluster is mounted.
///
/// @param path the directory, "/namespace" or below
/// @param source what the machine's table of mounts shows
/// @param flags with ALLOW_OTHER each caller is himself; without it all are the user whose identity
///   connects
/// @param staleness how long the kernel may answer from what it was told; zero: it always asks, and
///   sees at once what others have changed
/// @param threads requests that are answered at the same time
/// @param metadataCacheBytes memory of the connection for answers about names that the service lets
///   it keep; 0: it always asks
/// @param contentCacheBytes of this machine's disk for what is read of files; 0: as the connection
///   has it by itself
/// @param lookahead whether the next entries are opened for a program that goes through a directory
///   while the service is far away
/// @param commit within which what is written is committed without `fsync` or `close`; zero: never
public record MountOptions(
    String path,
    String source,
    Set<MountFlag> flags,
    Duration staleness,
    int threads,
    long metadataCacheBytes,
    long contentCacheBytes,
    boolean lookahead,
    Duration commit) {
  /// Each takes two buffers of a mebibyte, and waits while a cluster chooses a leader.
  public static final int THREADS = 16;

  /// Names and attributes of some fifty thousand files.
  public static final long METADATA_CACHE_BYTES = 64L << 20;

  /// As long as Linux lets pages be dirty.
  private static final Duration COMMIT = Duration.ofSeconds(30);

  private static final int MAX_THREADS = 256;
  private static final Duration MAX_STALENESS = Duration.ofHours(1);

  public MountOptions {
    flags = Set.copyOf(flags);
    if (threads < 1 || threads > MAX_THREADS) {
      throw new IllegalArgumentException("threads: " + threads + " is not in 1.." + MAX_THREADS);
    }
    if (staleness.isNegative() || staleness.compareTo(MAX_STALENESS) > 0) {
      throw new IllegalArgumentException(
          "staleness: " + staleness.toSeconds() + " s is not in 0.." + MAX_STALENESS.toSeconds());
    }
    if (flags.contains(MountFlag.ALLOW_OTHER) && !staleness.isZero()) {
      throw new IllegalArgumentException(
          "allow_other and staleness: one user would see what the kernel was told for another");
    }
  }

  /// Everybody's changes are seen at once, 16 threads.
  public static MountOptions of(String path) {
    return new MountOptions(
        path,
        "skerry:" + path,
        Set.of(),
        Duration.ZERO,
        THREADS,
        METADATA_CACHE_BYTES,
        0,
        true,
        COMMIT);
  }

  public MountOptions with(MountFlag flag) {
    EnumSet<MountFlag> more = EnumSet.of(flag);
    more.addAll(flags);
    return new MountOptions(
        path,
        source,
        more,
        staleness,
        threads,
        metadataCacheBytes,
        contentCacheBytes,
        lookahead,
        commit);
  }

  public MountOptions withStaleness(Duration value) {
    return new MountOptions(
        path,
        source,
        flags,
        value,
        threads,
        metadataCacheBytes,
        contentCacheBytes,
        lookahead,
        commit);
  }

  public MountOptions withThreads(int value) {
    return new MountOptions(
        path,
        source,
        flags,
        staleness,
        value,
        metadataCacheBytes,
        contentCacheBytes,
        lookahead,
        commit);
  }

  public MountOptions withMetadataCacheBytes(long value) {
    return new MountOptions(
        path, source, flags, staleness, threads, value, contentCacheBytes, lookahead, commit);
  }

  public MountOptions withContentCacheBytes(long value) {
    return new MountOptions(
        path, source, flags, staleness, threads, metadataCacheBytes, value, lookahead, commit);
  }

  public MountOptions withoutLookahead() {
    return new MountOptions(
        path,
        source,
        flags,
        staleness,
        threads,
        metadataCacheBytes,
        contentCacheBytes,
        false,
        commit);
  }

  public MountOptions withCommit(Duration value) {
    return new MountOptions(
        path,
        source,
        flags,
        staleness,
        threads,
        metadataCacheBytes,
        contentCacheBytes,
        lookahead,
        value);
  }
}
