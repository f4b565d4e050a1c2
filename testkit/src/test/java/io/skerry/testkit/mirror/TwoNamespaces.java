package io.skerry.testkit.mirror;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.skerry.client.AclEntry;
import io.skerry.client.CreateOutcome;
import io.skerry.client.EntryAttributes;
import io.skerry.client.FileAttributes;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.NewEntry;
import io.skerry.client.Skerry;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.sync.namespace.MirrorSide;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.cluster.TestNamespaces;
import io.skerry.testkit.support.Contents;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/// Two new namespaces for each test, with an administrator's access to them.
@ExtendWith(SharedCluster.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class TwoNamespaces {
  static final List<AclEntry> BOB_READS =
      List.of(
          new AclEntry(AclEntry.Tag.OWNER, "", 6),
          new AclEntry(AclEntry.Tag.USER, "bob", 4),
          new AclEntry(AclEntry.Tag.OWNING_GROUP, "", 0),
          new AclEntry(AclEntry.Tag.MASK, "", 4),
          new AclEntry(AclEntry.Tag.OTHER, "", 0));

  Skerry admin;
  FileSystem files;
  MirrorSide first;
  MirrorSide second;

  /// The roots, each with a trailing slash.
  String a;

  String b;

  @BeforeAll
  void connect(LocalCluster cluster) throws IOException {
    admin = cluster.connect("admin");
    files = admin.files();
  }

  @AfterAll
  void disconnect() {
    admin.close();
  }

  @BeforeEach
  void createNamespaces() throws IOException {
    first = newSide();
    second = newSide();
    a = "/" + first.namespace() + "/";
    b = "/" + second.namespace() + "/";
  }

  MirrorSide newSide() throws IOException {
    String name = "site-" + UUID.randomUUID();
    admin.cluster().createNamespace(TestNamespaces.plain(name).withMode(0755));
    return new MirrorSide(admin, name);
  }

  static EntryAttributes owned(String owner, int mode) {
    return EntryAttributes.ofMode(mode)
        .withOwners(Optional.of(owner), Optional.of(owner))
        .withTimes(Optional.of(Instant.EPOCH), Optional.of(Instant.EPOCH));
  }

  void create(NewEntry entry) throws IOException {
    if (files.createAll(List.of(entry)).get(0) instanceof CreateOutcome.Failed failed) {
      throw failed.failure();
    }
  }

  /// Creates a new inode, replacing any file of that name.
  void put(String path, String text, String owner, int mode) throws IOException {
    create(NewEntry.file(path, UTF_8.encode(text), owned(owner, mode)).replacing());
  }

  void mkdir(String path, String owner, int mode) throws IOException {
    create(NewEntry.directory(path, owned(owner, mode)));
  }

  void edit(String path, String text) throws IOException {
    Contents.overwrite(files, path, text.getBytes(UTF_8));
  }

  void tag(String path, String name) throws IOException {
    files.attributes().set(path, name, new byte[] {1}, FileAttributes.SetMode.ANY);
  }

  void share(String path, String user, NamespaceRole role) throws IOException {
    files.shares().add(path, "user:" + user, role, _ -> {});
  }

  /// Returns the shares of a namespace, with paths relative to `root`.
  List<String> shares(String root) throws IOException {
    return files.shares().list(root).stream()
        .filter(it -> it.path().isPresent())
        .map(it ->
            it.path().orElseThrow().substring(root.length()) + ' ' + it.grantee() + ' ' + it.role())
        .sorted()
        .toList();
  }

  /// Returns the owner, the mode and any content.
  String show(String path) throws IOException {
    FileStatus status = files.stat(path);
    return "%s %o".formatted(status.owner(), status.mode())
        + (status.isRegular() ? " " + new String(Contents.read(files, path), UTF_8) : "");
  }
}
