package io.skerry.metadata.simulation;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.metadata.command.Scene;
import io.skerry.metadata.model.Dentry;
import io.skerry.metadata.model.ExtendedAttribute;
import io.skerry.metadata.model.Extent;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.model.InodeExtras;
import io.skerry.metadata.rules.permission.Acls;
import io.skerry.metadata.state.MemoryStore;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.InodeId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Whether the rows say of every node what the model says.
record TreeCheck(MemoryStore store, ModelTree model, SimulatedCompaction compaction) {
  void compare() {
    model.locks.compare(store);
    compare(model.root);
    model.nodes.values().stream()
        .filter(node -> node.homes.isEmpty() && model.open.contains(node.id))
        .forEach(this::compare);
  }

  private void compare(ModelNode node) {
    Inode inode = store.get(Inode.key(Scene.NAMESPACE, new InodeId(node.id))).orElseThrow();
    assertEquals(node.type, inode.type());
    assertEquals(
        new Inode.Ownership(node.uid, node.gid, node.mode), inode.ownership(), inode::toString);
    assertEquals(node.version, inode.version(), inode::toString);
    assertEquals(node.quota, inode.extras().quota(), inode::toString);
    assertEquals(node.text, inode.linkTarget(), inode::toString);
    compareRights(node, inode);
    if (!node.directory() && node.hidden == 0) {
      assertEquals(node.homes.size(), inode.links(), inode::toString);
    }
    if (node.type == FileType.REGULAR) {
      assertEquals(node.bytes.length, inode.size());
      ModelNode actual = new ModelNode(node.id, node.type);
      actual.bytes = new long[node.bytes.length];
      for (Extent extent : store.scan(Extent.of(Scene.NAMESPACE, inode.id()), 1 << 20)) {
        for (int i = 0; i < extent.length(); i++) {
          actual.bytes[(int) extent.offset() + i] = compaction.original(extent, i);
        }
      }
      assertArrayEquals(node.bytes, actual.bytes);
    }
    List<Dentry> entries = store.scan(Dentry.of(Scene.NAMESPACE, inode.id()), 1 << 20);
    assertEquals(List.copyOf(node.children.keySet()), entries.stream().map(Dentry::name).toList());
    node.children.values().forEach(this::compare);
  }

  private void compareRights(ModelNode node, Inode inode) {
    InodeExtras extras = inode.extras();
    int namespace = inode.namespace();
    assertEquals(node.rights, AclModel.list(Acls.entries(store, namespace, extras.acl())));
    assertEquals(node.defaults, AclModel.list(Acls.entries(store, namespace, extras.defaultAcl())));
    Map<String, Integer> attributes = new TreeMap<>();
    store
        .scan(ExtendedAttribute.of(namespace, inode.id()), 1 << 20)
        .forEach(row -> attributes.put(row.name(), row.value().length));
    assertEquals(node.attributes, attributes);
  }
}
