package io.skerry.metadata.query;

import io.skerry.metadata.model.file.Acl;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.AclRules;
import io.skerry.metadata.rules.permission.Acls;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.NamespaceRole;
import java.util.List;

/// Reads an inode's ACLs. Like reading its mode, this requires only search permission along the
/// path.
public record ReadAcl(Caller caller, FileTarget target) {
  /// The complete access and default ACLs.
  ///
  /// @param defaults empty unless the inode is a directory with a default ACL
  public record Result(Inode inode, List<Acl.Entry> access, List<Acl.Entry> defaults) {}

  public Result execute(StateReader state) throws RejectedException {
    Inode inode = new PathWalk(state, caller).lookUp(target, NamespaceRole.NONE);
    int namespace = inode.namespace();
    List<Acl.Entry> stored = Acls.entries(state, namespace, inode.extras().acl());
    return new Result(
        inode,
        AclRules.expand(inode.ownership().mode(), stored),
        Acls.entries(state, namespace, inode.extras().defaultAcl()));
  }
}
