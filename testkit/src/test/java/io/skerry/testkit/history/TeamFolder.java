package io.skerry.testkit.history;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.skerry.client.ActivityFilter;
import io.skerry.client.FileStatus;
import io.skerry.client.Skerry;
import io.skerry.client.spi.ChangeLog;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.TestNamespaces;
import io.skerry.testkit.support.Contents;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/// A directory in a new namespace with default settings, which alice and bob share.
final class TeamFolder implements AutoCloseable {
  final Skerry admin;
  final Skerry alice;
  final Skerry bob;
  final String namespace = "undo-" + UUID.randomUUID();
  final String top = "/" + namespace + "/team";

  TeamFolder(LocalCluster cluster) throws IOException {
    admin = cluster.connect("admin");
    alice = cluster.connect("alice");
    bob = cluster.connect("bob");
    // A scheduled snapshot would be taken at an arbitrary point of a test.
    admin.cluster().createNamespace(TestNamespaces.withoutSnapshots(namespace));
    admin.files().createDirectory(top, 0755);
    for (String member : List.of("user:alice", "user:bob")) {
      admin.files().shares().add(top, member, NamespaceRole.WRITER, _ -> {});
    }
  }

  String path(String relative) {
    return top + "/" + relative;
  }

  void write(Skerry user, String relative, String text) throws IOException {
    Contents.overwrite(user.files(), path(relative), text.getBytes(UTF_8));
  }

  void move(Skerry user, String from, String to) throws IOException {
    user.files().rename(path(from), path(to), /* replace= */ true);
  }

  /// Selects a user's changes from now on.
  ActivityFilter from(String user) throws IOException {
    return ActivityFilter.ALL.byUser(user).since(admin.files().extension(ChangeLog.class).now(top));
  }

  /// Returns the content of each file, and `/` for each directory, by relative path.
  Map<String, String> tree() throws IOException {
    Map<String, String> tree = new TreeMap<>();
    Deque<String> directories = new ArrayDeque<>(List.of(top));
    while (!directories.isEmpty()) {
      for (FileStatus entry : admin.files().list(directories.pop())) {
        if (entry.isDirectory()) {
          directories.push(entry.path());
        }
        tree.put(
            entry.path().substring(top.length() + 1),
            entry.isDirectory()
                ? "/"
                : new String(Contents.read(admin.files(), entry.path()), UTF_8));
      }
    }
    return tree;
  }

  @Override
  public void close() {
    List.of(admin, alice, bob).forEach(Skerry::close);
  }
}
