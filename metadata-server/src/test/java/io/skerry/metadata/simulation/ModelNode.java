package io.skerry.metadata.simulation;

import io.skerry.metadata.rules.chunk.NewChunk;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.Name;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// An inode in the reference model, with plain mutable fields.
final class ModelNode {
  final long id;
  final FileType type;
  final Map<Name, ModelNode> children = new TreeMap<>();

  /// The parent directory of each hard link.
  final List<ModelNode> parents = new ArrayList<>();

  /// The target, if this is a symbolic link.
  String linkTarget = "";

  int uid;
  int gid;
  int mode;

  /// Whether only a umask made the mode owner-only.
  boolean fromUmask;

  long version = 1;
  long key;

  /// For each byte, its chunk number and chunk offset packed into one value. Zero is a hole.
  long[] bytes = new long[0];

  /// ACL entries that the mode does not represent. Keys are "user:1001", "group:3000" and
  /// "owning-group".
  Map<String, Integer> acl = new TreeMap<>();

  /// The default ACL. Also uses the keys "owner", "mask" and "other".
  Map<String, Integer> defaultAcl = new TreeMap<>();

  final Map<String, Integer> attributes = new TreeMap<>();

  /// ID of the nearest directory whose quota covers this node, or 0.
  long quota;

  /// Whether the node is unreachable but may not have been purged yet, because it is in a deleted
  /// tree or was open when its last link was removed.
  boolean awaitingPurge;

  /// Number of links in deleted trees, which may or may not have been purged.
  int deletedTreeLinks;

  /// Number of links added to the link count without directory entries.
  int fakeLinks;

  /// The trash entry, if this node is the root of one.
  Optional<ModelTrash.Item> trashEntry = Optional.empty();

  ModelNode(long id, FileType type) {
    this.id = id;
    this.type = type;
  }

  /// Returns a deep copy of everything that [TreeCheck] compares in this subtree.
  ModelNode copy() {
    ModelNode copy = new ModelNode(id, type);
    children.forEach((name, child) -> copy.children.put(name, child.copy()));
    copy.parents.addAll(parents);
    copy.linkTarget = linkTarget;
    copy.uid = uid;
    copy.gid = gid;
    copy.mode = mode;
    copy.fromUmask = fromUmask;
    copy.version = version;
    copy.bytes = bytes.clone();
    copy.acl.putAll(acl);
    copy.defaultAcl.putAll(defaultAcl);
    copy.attributes.putAll(attributes);
    copy.deletedTreeLinks = deletedTreeLinks;
    return copy;
  }

  /// Returns the parent of the first link, or empty for the root and for unlinked nodes.
  Optional<ModelNode> parent() {
    return parents.isEmpty() ? Optional.empty() : Optional.of(parents.getFirst());
  }

  boolean isDirectory() {
    return type == FileType.DIRECTORY;
  }

  void write(long base, NewChunk chunk) {
    int[] offsets = fileOffsets(chunk);
    int end = (int) base + Arrays.stream(offsets).max().orElseThrow() + 1;
    bytes = Arrays.copyOf(bytes, Math.max(bytes.length, end));
    for (int i = 0; i < offsets.length; i++) {
      bytes[(int) base + offsets[i]] = chunk.chunk().low() << 16 | i;
    }
  }

  /// Returns the file offset of each byte of a chunk.
  static int[] fileOffsets(NewChunk chunk) {
    int[] offsets = new int[chunk.length()];
    Arrays.setAll(offsets, i -> (int) chunk.offset() + i);
    for (NewChunk.ExtentMapping mapping : chunk.mappings()) {
      for (int i = mapping.chunkOffset(); i < offsets.length; i++) {
        offsets[i] = (int) mapping.offset() + i - mapping.chunkOffset();
      }
    }
    return offsets;
  }

  boolean isSelfOrAncestorOf(ModelNode other) {
    for (ModelNode node = other; ; node = node.parent().orElseThrow()) {
      if (node == this) {
        return true;
      }
      if (node.parent().isEmpty()) {
        return false;
      }
    }
  }

  void append(long[] data) {
    int end = bytes.length;
    bytes = Arrays.copyOf(bytes, end + data.length);
    System.arraycopy(data, 0, bytes, end, data.length);
  }
}
