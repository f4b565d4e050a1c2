package io.skerry.fuse.ops;

import io.skerry.client.AclEntry;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.PosixAcl;
import io.skerry.fuse.protocol.Errno;
import io.skerry.fuse.protocol.FuseException;
import io.skerry.fuse.protocol.NodeAttributes;
import io.skerry.fuse.protocol.Operation;
import io.skerry.fuse.protocol.Reply;
import io.skerry.fuse.tree.Node;
import io.skerry.fuse.tree.NodeTable;
import io.skerry.fuse.writeback.AttributeUpdate;
import io.skerry.fuse.writeback.DelegatedTree;
import io.skerry.fuse.writeback.RequestedMode;
import io.skerry.proto.types.FileType;
import java.lang.foreign.ValueLayout;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/// Serves one request from a delegated tree, without contacting the cluster.
final class DelegatedOperations {
  private static final int SPECIAL_BITS = 07000;

  private final DelegatedTree tree;
  private final NodeTable nodes;
  private final Reply reply;

  DelegatedOperations(DelegatedTree tree, NodeTable nodes, Reply reply) {
    this.tree = tree;
    this.nodes = nodes;
    this.reply = reply;
  }

  /// Returns false, having changed nothing, if the request must go to the cluster.
  boolean serve(Node node, Operation.OnNode operation) throws SkerryException, FuseException {
    return switch (operation) {
      case Operation.GetAttributes _ -> replyAttributes(node, tree.attributes(node));
      case Operation.MakeDirectory(String name, int mode, int umask) ->
          replyEntry(tree.makeDirectory(node, name, requested(mode, umask)));
      case Operation.MakeSymbolicLink(String name, String target) ->
          replyEntry(tree.makeSymbolicLink(node, name, target));
      case Operation.SetAttributes set ->
          set.size().isEmpty() && replyAttributes(node, tree.update(node, toUpdate(set)));
      case Operation.Unlink(String name) -> tree.unlink(node, name);
      case Operation.Rename(String name, long newParent, String newName, int flags) ->
          (flags & ~NameOperations.RENAME_NOREPLACE) == 0
              && tree.rename(node, name, nodes.node(newParent), newName);
      default -> {
        OptionalInt mode = tree.mode(node);
        yield mode.isPresent()
            && node.type() != FileType.SYMBOLIC_LINK
            && serveFromMode(node, mode.getAsInt(), operation);
      }
    };
  }

  /// Serves the permission and ACL requests that `cp -a` and `ls -l` make for every file.
  private boolean serveFromMode(Node node, int mode, Operation.OnNode operation)
      throws SkerryException, FuseException {
    return switch (operation) {
      case Operation.Access(int mask) -> (mode >> 6 & mask) == mask;
      case Operation.GetExtendedAttribute get when AclXattrs.isAclName(get.name()) ->
          throw new FuseException(Errno.ENODATA);
      case Operation.ListExtendedAttributes(int size) -> {
        reply.xattr(new byte[0], size);
        yield true;
      }
      case Operation.RemoveExtendedAttribute(String name) -> AclXattrs.isAclName(name);
      case Operation.SetExtendedAttribute set when set.name().equals(PosixAcl.ACCESS) ->
          setMinimalAcl(node, mode, AclXattrs.decode(set.value().toArray(ValueLayout.JAVA_BYTE)));
      default -> false;
    };
  }

  private boolean setMinimalAcl(Node node, int mode, List<AclEntry> acl)
      throws SkerryException, FuseException {
    List<AclEntry.Tag> minimal =
        List.of(AclEntry.Tag.OWNER, AclEntry.Tag.OWNING_GROUP, AclEntry.Tag.OTHER);
    if (!acl.stream().map(AclEntry::tag).toList().equals(minimal)) {
      return false;
    }
    int bits =
        acl.get(0).permissions() << 6 | acl.get(1).permissions() << 3 | acl.get(2).permissions();
    return tree.update(node, AttributeUpdate.ofMode((mode & SPECIAL_BITS) | bits)).isPresent();
  }

  static RequestedMode requested(int mode, int umask) {
    return new RequestedMode(mode & Modes.PERMISSIONS, NameOperations.umask(umask));
  }

  private static AttributeUpdate toUpdate(Operation.SetAttributes set) {
    TimestampUpdate times = TimestampUpdate.of(set);
    OptionalInt mode = set.mode().stream().map(bits -> bits & Modes.PERMISSIONS).findFirst();
    return new AttributeUpdate(
        mode, set.uid(), set.gid(), times.now() ? times.mtime() : times.atime(), times.mtime());
  }

  boolean replyEntry(Optional<DelegatedTree.Entry> found) {
    found.ifPresent(entry -> {
      entry.node().reportedAttributes(entry.attributes());
      reply.entry(entry.node().id(), entry.attributes());
    });
    return found.isPresent();
  }

  private boolean replyAttributes(Node node, Optional<NodeAttributes> attributes) {
    attributes.ifPresent(node::reportedAttributes);
    attributes.ifPresent(reply::attributesWithTimeout);
    return attributes.isPresent();
  }
}
