package io.skerry.metadata.simulation;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.ExtendedAttribute;
import io.skerry.metadata.model.file.Extent;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.InodeExtras;
import io.skerry.metadata.model.file.ModeOrigin;
import io.skerry.metadata.rules.generation.GenerationReader;
import io.skerry.metadata.rules.permission.Acls;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.InodeId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Asserts that the stored rows match the reference model for every node.
record TreeCheck(StateReader store, SimulatedCompaction compaction) {
  void assertMatches(ModelTree model) {
    assertMatches(model.root);
    model.nodes.values().stream()
        .filter(node -> node.parents.isEmpty() && model.open.contains(node.id))
        .forEach(this::assertMatches);
  }

  void assertMatches(ModelNode node) {
    Inode inode =
        store.get(Inode.key(MetadataFixture.NAMESPACE, new InodeId(node.id))).orElseThrow();
    assertEquals(node.type, inode.type());
    assertEquals(
        new Inode.Ownership(node.uid, node.gid, node.mode),
        inode.ownership().withOrigin(ModeOrigin.CHOSEN),
        inode::toString);
    assertEquals(node.fromUmask, inode.ownership().origin() == ModeOrigin.DEFAULT, inode::toString);
    assertEquals(node.version, inode.version(), inode::toString);
    if (!(store instanceof GenerationReader)) { // quotas have no history
      assertEquals(node.quota, inode.extras().quota(), inode::toString);
    }
    assertEquals(node.linkTarget, inode.linkTarget(), inode::toString);
    assertAclsAndAttributesMatch(node, inode);
    if (!node.isDirectory() && node.deletedTreeLinks == 0) {
      assertEquals(node.parents.size(), inode.links(), inode::toString);
    }
    if (node.type == FileType.REGULAR) {
      assertArrayEquals(node.bytes, bytes(inode));
    }
    List<Dentry> entries = store.scan(Dentry.of(MetadataFixture.NAMESPACE, inode.id()), 1 << 20);
    assertEquals(List.copyOf(node.children.keySet()), entries.stream().map(Dentry::name).toList());
    for (Dentry entry : entries) {
      assertEquals(Optional.of(entry), store.get(entry.key()));
    }
    assertEquals(
        node.children.values().stream().map(child -> child.id).toList(),
        entries.stream().map(entry -> entry.child().value()).toList());
    node.children.values().forEach(this::assertMatches);
  }

  /// Returns a file's data in the encoding of the model.
  long[] bytes(Inode file) {
    long[] bytes = new long[Math.toIntExact(file.size())];
    for (Extent extent : store.scanAll(Extent.of(file.namespace(), file.id()))) {
      for (int i = 0; i < extent.length(); i++) {
        bytes[(int) extent.offset() + i] = compaction.original(extent, i);
      }
    }
    return bytes;
  }

  private void assertAclsAndAttributesMatch(ModelNode node, Inode inode) {
    InodeExtras extras = inode.extras();
    int namespace = inode.namespace();
    assertEquals(node.acl, AclModel.toMap(Acls.entries(store, namespace, extras.acl())));
    assertEquals(
        node.defaultAcl, AclModel.toMap(Acls.entries(store, namespace, extras.defaultAcl())));
    Map<String, Integer> attributes = new TreeMap<>();
    store
        .scan(ExtendedAttribute.of(namespace, inode.id()), 1 << 20)
        .forEach(row -> attributes.put(row.name(), row.value().length));
    assertEquals(node.attributes, attributes);
  }
}
