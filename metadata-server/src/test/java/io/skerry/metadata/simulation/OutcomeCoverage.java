package io.skerry.metadata.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.metadata.command.fs.NamespaceCommand;
import io.skerry.proto.types.ErrorCode;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// Records which command outcomes occurred in one or more simulation runs.
final class OutcomeCoverage {
  /// The type of a quota limit.
  enum Limit {
    NAMESPACE_BYTES,
    NAMESPACE_INODES,
    DIRECTORY_BYTES,
    DIRECTORY_INODES;

    boolean isByteLimit() {
      return this == NAMESPACE_BYTES || this == DIRECTORY_BYTES;
    }
  }

  /// The errors that namespace commands can return.
  private static final Set<ErrorCode> CODES =
      EnumSet.of(
          ErrorCode.ALREADY_EXISTS,
          ErrorCode.CAPABILITY_REFUSED,
          ErrorCode.CROSS_NAMESPACE,
          ErrorCode.DIRECTORY_NOT_EMPTY,
          ErrorCode.FILE_TOO_LARGE,
          ErrorCode.INVALID_ARGUMENT,
          ErrorCode.IS_A_DIRECTORY,
          ErrorCode.KEY_DESTROYED,
          ErrorCode.LOCKED,
          ErrorCode.LOCK_LOST,
          ErrorCode.NAME_TOO_LONG,
          ErrorCode.NOT_ALLOCATED,
          ErrorCode.NOT_A_DIRECTORY,
          ErrorCode.NOT_ENOUGH_REPLICAS,
          ErrorCode.NOT_INLINE,
          ErrorCode.NOT_FOUND,
          ErrorCode.NOT_PERMITTED,
          ErrorCode.NOT_SUPPORTED,
          ErrorCode.NO_DATA,
          ErrorCode.NO_SPACE,
          ErrorCode.NO_SUCH_DEVICE,
          ErrorCode.OUT_OF_RANGE,
          ErrorCode.PERMISSION_DENIED,
          ErrorCode.QUOTA_EXCEEDED,
          ErrorCode.SESSION_LOST,
          ErrorCode.STALE,
          ErrorCode.STALE_EPOCH,
          ErrorCode.SYMBOLIC_LINK_LOOP,
          ErrorCode.TOO_BIG,
          ErrorCode.TOO_MANY_LINKS,
          ErrorCode.TOO_MANY_LOCKS,
          ErrorCode.VERSION_CONFLICT);

  private final Set<String> succeeded = new TreeSet<>();
  private final Set<String> failed = new TreeSet<>();
  private final Set<ErrorCode> codes = EnumSet.noneOf(ErrorCode.class);
  private final Set<Limit> exhaustedLimits = EnumSet.noneOf(Limit.class);
  private long successes;
  private long rejections;

  void add(NamespaceCommand command, Optional<ErrorCode> code) {
    String name = command.getClass().getSimpleName();
    if (code.isEmpty()) {
      successes++;
      succeeded.add(name);
    } else {
      rejections++;
      failed.add(name);
      codes.add(code.get());
    }
  }

  /// Records a deliberately provoked error, without counting its command.
  void recordError(ErrorCode code) {
    codes.add(code);
  }

  void recordExhausted(Limit limit) {
    exhaustedLimits.add(limit);
  }

  void add(OutcomeCoverage other) {
    successes += other.successes;
    rejections += other.rejections;
    succeeded.addAll(other.succeeded);
    failed.addAll(other.failed);
    codes.addAll(other.codes);
    exhaustedLimits.addAll(other.exhaustedLimits);
  }

  double successRate() {
    return (double) successes / (successes + rejections);
  }

  long commands() {
    return successes + rejections;
  }

  /// Asserts that every command type has both succeeded and failed, and that every error and quota
  /// limit has occurred.
  void assertComplete() {
    Set<String> all =
        Arrays.stream(NamespaceCommand.class.getPermittedSubclasses())
            .map(Class::getSimpleName)
            .collect(Collectors.toCollection(TreeSet::new));
    assertEquals(all, succeeded);
    assertEquals(all, failed);
    assertEquals(CODES, codes);
    assertEquals(EnumSet.allOf(Limit.class), exhaustedLimits);
  }
}
