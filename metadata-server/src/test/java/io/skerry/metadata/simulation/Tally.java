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

/// What has come of the commands of one or more simulations.
final class Tally {
  /// What a quota limits.
  enum Limit {
    NAMESPACE_BYTES,
    NAMESPACE_INODES,
    DIRECTORY_BYTES,
    DIRECTORY_INODES;

    boolean ofBytes() {
      return this == NAMESPACE_BYTES || this == DIRECTORY_BYTES;
    }
  }

  /// What the rules of the namespace refuse with.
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
  private final Set<Limit> usedUp = EnumSet.noneOf(Limit.class);
  private long done;
  private long refused;

  void add(NamespaceCommand command, Optional<ErrorCode> code) {
    String name = command.getClass().getSimpleName();
    if (code.isEmpty()) {
      done++;
      succeeded.add(name);
    } else {
      refused++;
      failed.add(name);
      codes.add(code.get());
    }
  }

  /// A command that was made for it was refused so; it does not count.
  void occurred(ErrorCode code) {
    codes.add(code);
  }

  void usedUp(Limit limit) {
    usedUp.add(limit);
  }

  void add(Tally other) {
    done += other.done;
    refused += other.refused;
    succeeded.addAll(other.succeeded);
    failed.addAll(other.failed);
    codes.addAll(other.codes);
    usedUp.addAll(other.usedUp);
  }

  double shareDone() {
    return (double) done / (done + refused);
  }

  long commands() {
    return done + refused;
  }

  /// Every command has succeeded and failed, and everything that a rule may answer was answered.
  void requireEverything() {
    Set<String> all =
        Arrays.stream(NamespaceCommand.class.getPermittedSubclasses())
            .map(Class::getSimpleName)
            .collect(Collectors.toCollection(TreeSet::new));
    assertEquals(all, succeeded);
    assertEquals(all, failed);
    assertEquals(CODES, codes);
    assertEquals(EnumSet.allOf(Limit.class), usedUp);
  }
}
