package io.skerry.fuse;

import io.skerry.fuse.linux.MountFlag;
import io.skerry.fuse.ops.ReadPolicy;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/// Immutable options for a {@link Mount}.
///
/// @param path cluster directory to mount: "/namespace" or a subdirectory
/// @param source device name shown in the mount table
/// @param flags mount flags; with ALLOW_OTHER requests run as the calling user, otherwise as the
///   connection's identity
/// @param staleness how long the kernel may cache dentries and attributes without revalidation;
///   with zero, remote changes are visible immediately
/// @param threads number of request handler threads, 1 to 256
/// @param metadataCacheBytes size of the client's delegation-based metadata cache; 0 disables it
/// @param contentCacheBytes size of the local disk cache for file data; 0 uses the connection's
///   setting
/// @param lookahead whether to prefetch entries during directory scans when metadata latency is
///   high
/// @param commitInterval time within which writes are committed without `fsync` or `close`; zero
///   disables periodic commits
/// @param hard whether the connection retries indefinitely, so that killed callers must be released
///   early
/// @param readPolicy withholds files from callers who have permission to read them
public record MountOptions(
    String path,
    String source,
    Set<MountFlag> flags,
    Duration staleness,
    int threads,
    long metadataCacheBytes,
    long contentCacheBytes,
    boolean lookahead,
    Duration commitInterval,
    boolean hard,
    Optional<ReadPolicy> readPolicy) {
  /// Default thread count. Each thread uses two 1 MiB buffers and blocks during leader elections.
  public static final int DEFAULT_THREADS =
      Math.clamp(
          Math.min(
              2L * Runtime.getRuntime().availableProcessors(),
              Runtime.getRuntime().maxMemory() / (16 << 20)),
          16,
          128);

  /// Default metadata cache size. 64 MiB hold about 50,000 files.
  public static final long DEFAULT_METADATA_CACHE_BYTES =
      Math.clamp(Runtime.getRuntime().maxMemory() / 16, 32L << 20, 1L << 30);

  /// Matches the default dirty page expiry of Linux.
  private static final Duration DEFAULT_COMMIT_INTERVAL = Duration.ofSeconds(30);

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
          "allow_other cannot be combined with staleness: the kernel would serve one user's cached"
              + " entries to another");
    }
  }

  /// Returns the default options: no staleness, and sizes that follow the machine.
  public static MountOptions of(String path) {
    return new MountOptions(
        path,
        "skerry:" + path,
        Set.of(),
        Duration.ZERO,
        DEFAULT_THREADS,
        DEFAULT_METADATA_CACHE_BYTES,
        0,
        true,
        DEFAULT_COMMIT_INTERVAL,
        false,
        Optional.empty());
  }

  public MountOptions with(MountFlag flag) {
    EnumSet<MountFlag> newFlags = EnumSet.of(flag);
    newFlags.addAll(flags);
    return copy(draft -> draft.flags = newFlags);
  }

  public MountOptions withStaleness(Duration value) {
    return copy(draft -> draft.staleness = value);
  }

  public MountOptions withThreads(int value) {
    return copy(draft -> draft.threads = value);
  }

  public MountOptions withMetadataCacheBytes(long value) {
    return copy(draft -> draft.metadataCacheBytes = value);
  }

  public MountOptions withContentCacheBytes(long value) {
    return copy(draft -> draft.contentCacheBytes = value);
  }

  public MountOptions withoutLookahead() {
    return copy(draft -> draft.lookahead = false);
  }

  public MountOptions withCommitInterval(Duration value) {
    return copy(draft -> draft.commitInterval = value);
  }

  public MountOptions withHard(boolean value) {
    return copy(draft -> draft.hard = value);
  }

  public MountOptions withReadPolicy(ReadPolicy value) {
    return copy(draft -> draft.readPolicy = Optional.of(value));
  }

  private MountOptions copy(Consumer<Draft> change) {
    Draft draft = new Draft();
    change.accept(draft);
    return new MountOptions(
        path,
        source,
        draft.flags,
        draft.staleness,
        draft.threads,
        draft.metadataCacheBytes,
        draft.contentCacheBytes,
        draft.lookahead,
        draft.commitInterval,
        draft.hard,
        draft.readPolicy);
  }

  /// A mutable copy of these options.
  private final class Draft {
    Set<MountFlag> flags = flags();
    Duration staleness = staleness();
    int threads = threads();
    long metadataCacheBytes = metadataCacheBytes();
    long contentCacheBytes = contentCacheBytes();
    boolean lookahead = lookahead();
    Duration commitInterval = commitInterval();
    boolean hard = hard();
    Optional<ReadPolicy> readPolicy = readPolicy();
  }
}
