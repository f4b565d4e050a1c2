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

/// Changes of the model's contents that bring no new chunks.
final class ModelRanges {
  private final ModelWalk paths;
  private final ModelSessions sessions;

  ModelRanges(ModelWalk paths, ModelSessions sessions) {
    this.paths = paths;
    this.sessions = sessions;
  }

  void punch(PunchHole c) {
    ModelRules.check(c.length() > 0 || c.extend(), INVALID_ARGUMENT);
    ModelNode node = ModelRules.regular(paths.find(c.caller(), c.target()));
    mayWrite(c.caller(), c.target(), c.session(), node);
    if (c.extend() && c.offset() + c.length() > node.bytes.length) {
      node.bytes = Arrays.copyOf(node.bytes, (int) (c.offset() + c.length()));
    } else if (c.length() == 0) {
      return;
    }
    for (long i = c.offset(); i < Math.min(c.offset() + c.length(), node.bytes.length); i++) {
      node.bytes[(int) i] = 0;
    }
    changed(c.caller(), node);
  }

  void truncate(Truncate c) {
    ModelRules.check(c.size() <= 1L << 60, ErrorCode.FILE_TOO_LARGE);
    ModelNode node = ModelRules.regular(paths.find(c.caller(), c.target()));
    mayWrite(c.caller(), c.target(), c.session(), node);
    if (c.size() != node.bytes.length) {
      node.bytes = Arrays.copyOf(node.bytes, (int) c.size());
      node.version++;
    }
    node.mode = ModelRules.afterWrite(c.caller(), node);
  }

  /// @param real how the real command was refused
  void cloneRange(CloneRange c, Optional<ErrorCode> real) {
    ModelNode source =
        paths.findToRead(c.caller(), c.source(), real.equals(Optional.of(CAPABILITY_REFUSED)));
    ModelRules.regular(source);
    ModelRules.check(ModelRules.may(c.caller(), source, 4), PERMISSION_DENIED);
    ModelNode target = ModelRules.regular(paths.find(c.caller(), c.target()));
    mayWrite(c.caller(), c.target(), c.session(), target);
    int from = (int) c.offset();
    int to = (int) c.targetOffset();
    int length = (int) c.length();
    ModelRules.check(from + length <= source.bytes.length, INVALID_ARGUMENT);
    boolean overlaps = from < to + length && to < from + length;
    ModelRules.check(source != target || !overlaps, INVALID_ARGUMENT);
    long[] stretch = Arrays.copyOfRange(source.bytes, from, from + length);
    target.bytes = Arrays.copyOf(target.bytes, Math.max(target.bytes.length, to + length));
    System.arraycopy(stretch, 0, target.bytes, to, length);
    changed(c.caller(), target);
  }

  private static void changed(Caller caller, ModelNode node) {
    node.version++;
    node.mode = ModelRules.afterWrite(caller, node);
  }

  private void mayWrite(Caller caller, FileTarget target, long session, ModelNode node) {
    boolean writes =
        target.openProof().name().endsWith("_TO_WRITE")
            && (ModelRules.owns(caller, node) || sessions.holds(session, node.id));
    ModelRules.check(writes || ModelRules.may(caller, node, 2), PERMISSION_DENIED);
  }
}
