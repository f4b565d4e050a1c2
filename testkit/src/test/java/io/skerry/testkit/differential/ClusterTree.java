package io.skerry.testkit.differential;

import io.skerry.client.FileAcls;
import io.skerry.client.FileAttributes;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.testkit.support.Contents;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Builds and reads a cluster tree with elementary library calls, not with the transfer engine.
final class ClusterTree {
  private final FileSystem files;
  private final String root;

  /// Saves rereading unchanged files. The key includes the change time and the version.
  private final Map<FileStatus, Entry> cache = new HashMap<>();

  ClusterTree(FileSystem files, String root) {
    this.files = files;
    this.root = root;
  }

  /// Creates a copy of a local tree, in which absolute links point into the copy.
  void build(Path model) throws IOException {
    SortedMap<String, Entry> tree = LocalTree.read(model);
    files.createDirectory(root, 0755);
    for (Map.Entry<String, Entry> named : tree.entrySet()) {
      String path = root + '/' + named.getKey();
      Entry entry = named.getValue();
      if (!entry.firstName().equals(named.getKey())) {
        files.createLink(path, root + '/' + entry.firstName());
        continue;
      }
      switch (entry.type()) {
        case DIRECTORY -> files.createDirectory(path, 0755);
        case REGULAR -> write(path, Files.readAllBytes(model.resolve(named.getKey())));
        case SYMBOLIC_LINK ->
            files.createSymbolicLink(path, entry.content().replace(model.toString(), root));
        default -> files.createSpecial(path, entry.type(), 0644, 0);
      }
    }
    for (Map.Entry<String, Entry> named : tree.entrySet()) {
      if (named.getValue().firstName().equals(named.getKey())) {
        setAttributes(root + '/' + named.getKey(), named.getValue());
      }
    }
  }

  /// Writes a generated file, whose only zero bytes are a single hole.
  private void write(String path, byte[] data) throws IOException {
    Contents.write(files, path, data);
    int hole = new String(data, StandardCharsets.ISO_8859_1).indexOf(0);
    if (hole >= 0) {
      files.punchHole(path, hole, Generator.HOLE_BYTES);
    }
  }

  private void setAttributes(String path, Entry entry) throws IOException {
    for (Map.Entry<String, String> xattr : entry.xattrs().entrySet()) {
      files
          .attributes()
          .set(
              path,
              xattr.getKey(),
              HexFormat.of().parseHex(xattr.getValue()),
              FileAttributes.SetMode.ANY);
    }
    if (!entry.acl().isEmpty()) {
      files.attributes().setAcl(path, entry.acl());
    }
    if (!entry.defaultAcl().isEmpty()) {
      files.attributes().setDefaultAcl(path, entry.defaultAcl());
    }
    if (files.setTimes(path, Optional.empty(), Optional.of(entry.mtime())).mode() != entry.mode()) {
      files.setMode(path, entry.mode());
    }
  }

  /// Returns the entries below the root by relative path.
  SortedMap<String, Entry> read() throws IOException {
    SortedMap<String, FileStatus> statuses = new TreeMap<>();
    list("", statuses);
    SortedMap<String, Entry> tree = new TreeMap<>();
    Map<Long, String> firstNames = new HashMap<>();
    for (Map.Entry<String, FileStatus> named : statuses.entrySet()) {
      FileStatus status = named.getValue();
      String firstName = firstNames.computeIfAbsent(status.inode(), _ -> named.getKey());
      Entry entry = cache.get(status);
      if (entry == null || !entry.firstName().equals(firstName)) {
        entry = readEntry(status, firstName);
        cache.put(status, entry);
      }
      tree.put(named.getKey(), entry);
    }
    return tree;
  }

  private void list(String prefix, Map<String, FileStatus> statuses) throws IOException {
    for (FileStatus status : files.list(root + '/' + prefix)) {
      statuses.put(prefix + status.name(), status);
      if (status.isDirectory()) {
        list(prefix + status.name() + '/', statuses);
      }
    }
  }

  private Entry readEntry(FileStatus status, String firstName) throws IOException {
    SortedMap<String, String> xattrs = new TreeMap<>();
    FileAcls acls = new FileAcls(status, List.of(), List.of());
    if (!status.isSymbolicLink()) {
      acls = files.attributes().acl(status.path());
      files
          .attributes()
          .getAll(status.path())
          .forEach((name, value) -> xattrs.put(name, HexFormat.of().formatHex(value)));
    }
    String content =
        status.isRegular()
            ? Entry.describe(Contents.read(files, status.path()), status.storedBytes())
            : status.linkTarget().orElse("");
    return new Entry(
        status.type(),
        status.mode(),
        status.mtime(),
        content,
        firstName,
        xattrs,
        status.hasAcl() && acls.access().size() > 3 ? acls.access() : List.of(),
        acls.defaults());
  }
}
