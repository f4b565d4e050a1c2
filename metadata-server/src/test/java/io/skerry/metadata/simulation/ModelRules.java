package io.skerry.metadata.simulation;

import static io.skerry.proto.types.ErrorCode.IS_A_DIRECTORY;
import static io.skerry.proto.types.ErrorCode.NOT_PERMITTED;
import static io.skerry.proto.types.ErrorCode.NO_SUCH_DEVICE;
import static io.skerry.proto.types.ErrorCode.PERMISSION_DENIED;
import static io.skerry.proto.types.ErrorCode.SYMBOLIC_LINK_LOOP;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.rules.path.FileTarget.OpenProof;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import java.util.Set;

/// Permission and file type checks of the reference model.
final class ModelRules {
  // Listed explicitly so that the model does not depend on the predicates under test.
  static final Set<OpenProof> FOR_WRITE =
      Set.of(OpenProof.LEASED_FOR_WRITE, OpenProof.RECENT_FOR_WRITE);
  static final Set<OpenProof> EXPIRED = Set.of(OpenProof.LEASED, OpenProof.LEASED_FOR_WRITE);

  private ModelRules() {}

  /// Thrown when the model rejects a command.
  static final class RejectionException extends RuntimeException {
    private static final long serialVersionUID = 1L;
    final ErrorCode code;

    RejectionException(ErrorCode code) {
      super(code.text(), null, false, false);
      this.code = code;
    }
  }

  static ModelNode requireRegular(ModelNode node) {
    check(!node.isDirectory(), IS_A_DIRECTORY);
    check(node.type != FileType.SYMBOLIC_LINK, SYMBOLIC_LINK_LOOP);
    check(node.type == FileType.REGULAR, NO_SUCH_DEVICE);
    return node;
  }

  static void checkRemovable(Caller caller, ModelNode directory, ModelNode child) {
    check(isAllowed(caller, directory, 3), PERMISSION_DENIED);
    boolean sticky = (directory.mode & 01000) != 0;
    check(!sticky || owns(caller, child) || owns(caller, directory), NOT_PERMITTED);
  }

  /// Returns whether the caller could delete all descendants one by one, using chmod on directories
  /// that the caller owns.
  static boolean mayEmpty(Caller caller, ModelNode node) {
    boolean sticky = (node.mode & 01000) != 0;
    return node.children.values().stream()
        .allMatch(child ->
            (owns(caller, node) || (isAllowed(caller, node, 7) && (!sticky || owns(caller, child))))
                && mayEmpty(caller, child));
  }

  /// Returns whether the caller may permanently delete anybody's files. Alice owns the namespace.
  static boolean purgesAll(Caller caller) {
    return caller.superuser() || caller.uid() == MetadataFixture.ALICE.uid();
  }

  static boolean ownsTree(Caller caller, ModelNode node) {
    return owns(caller, node)
        && node.children.values().stream().allMatch(child -> ownsTree(caller, child));
  }

  static int modeAfterWrite(Caller caller, ModelNode node) {
    return caller.superuser() ? node.mode : withoutSetId(caller, node);
  }

  static int withoutSetId(Caller caller, ModelNode node) {
    boolean member = caller.superuser() || caller.isInGroup(node.gid);
    return (node.mode & 010) != 0 || !member ? node.mode & 01777 : node.mode & 03777;
  }

  static boolean owns(Caller caller, ModelNode node) {
    return caller.superuser() || caller.uid() == node.uid;
  }

  static boolean isAllowed(Caller caller, ModelNode node, int bits) {
    if (caller.superuser()) {
      return true;
    }
    if (!node.acl.isEmpty() && caller.uid() != node.uid) {
      return AclModel.isAllowed(caller, node, bits);
    }
    int shift = caller.uid() == node.uid ? 6 : caller.isInGroup(node.gid) ? 3 : 0;
    return (node.mode >> shift & bits) == bits;
  }

  static void check(boolean condition, ErrorCode error) {
    if (!condition) {
      throw new RejectionException(error);
    }
  }
}
