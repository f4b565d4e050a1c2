package io.skerry.metadata.simulation;

import static io.skerry.proto.types.ErrorCode.CAPABILITY_REFUSED;
import static io.skerry.proto.types.ErrorCode.INVALID_ARGUMENT;
import static io.skerry.proto.types.ErrorCode.PERMISSION_DENIED;

import io.skerry.metadata.command.fs.CloneRange;
import io.skerry.metadata.command.fs.PunchHole;
import io.skerry.metadata.command.fs.Truncate;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.proto.types.ErrorCode;
import java.util.Arrays;
import java.util.Optional;

/// Data operations of the reference model that add no chunks.
final class ModelRanges {
  private final ModelWalk paths;
  private final ModelSessions sessions;

  ModelRanges(ModelWalk paths, ModelSessions sessions) {
    this.paths = paths;
    this.sessions = sessions;
  }

  void punch(PunchHole c) {
    ModelRules.check(c.length() > 0 || c.extend(), INVALID_ARGUMENT);
    ModelNode node = ModelRules.requireRegular(paths.find(c.caller(), c.target()));
    checkWritable(c.caller(), c.target(), c.session(), node);
    if (c.extend() && c.offset() + c.length() > node.bytes.length) {
      node.bytes = Arrays.copyOf(node.bytes, (int) (c.offset() + c.length()));
    } else if (c.length() == 0) {
      return;
    }
    for (long i = c.offset(); i < Math.min(c.offset() + c.length(), node.bytes.length); i++) {
      node.bytes[(int) i] = 0;
    }
    markModified(c.caller(), node);
  }

  void truncate(Truncate c) {
    ModelRules.check(c.size() <= 1L << 60, ErrorCode.FILE_TOO_LARGE);
    ModelNode node = ModelRules.requireRegular(paths.find(c.caller(), c.target()));
    checkWritable(c.caller(), c.target(), c.session(), node);
    if (c.size() != node.bytes.length) {
      node.bytes = Arrays.copyOf(node.bytes, (int) c.size());
      node.version++;
    }
    node.mode = ModelRules.modeAfterWrite(c.caller(), node);
  }

  /// @param actualError the error that the real command returned, if any
  void cloneRange(CloneRange c, Optional<ErrorCode> actualError) {
    ModelNode source =
        paths.findToRead(
            c.caller(), c.source(), actualError.equals(Optional.of(CAPABILITY_REFUSED)));
    ModelRules.requireRegular(source);
    ModelRules.check(ModelRules.isAllowed(c.caller(), source, 4), PERMISSION_DENIED);
    ModelNode target = ModelRules.requireRegular(paths.find(c.caller(), c.target()));
    checkWritable(c.caller(), c.target(), c.session(), target);
    int from = (int) c.offset();
    int to = (int) c.targetOffset();
    int length = (int) c.length();
    ModelRules.check(from + length <= source.bytes.length, INVALID_ARGUMENT);
    boolean overlaps = from < to + length && to < from + length;
    ModelRules.check(source != target || !overlaps, INVALID_ARGUMENT);
    long[] range = Arrays.copyOfRange(source.bytes, from, from + length);
    target.bytes = Arrays.copyOf(target.bytes, Math.max(target.bytes.length, to + length));
    System.arraycopy(range, 0, target.bytes, to, length);
    markModified(c.caller(), target);
  }

  private static void markModified(Caller caller, ModelNode node) {
    node.version++;
    node.mode = ModelRules.modeAfterWrite(caller, node);
  }

  private void checkWritable(Caller caller, FileTarget target, long session, ModelNode node) {
    boolean openForWrite =
        ModelRules.FOR_WRITE.contains(target.openProof())
            && (ModelRules.owns(caller, node) || sessions.hasWriteHandle(session, node.id));
    ModelRules.check(openForWrite || ModelRules.isAllowed(caller, node, 2), PERMISSION_DENIED);
  }
}
