package io.skerry.testkit.mirror;

import io.skerry.client.AclEntry;
import io.skerry.client.CreateOptions;
import io.skerry.client.FileAttributes;
import io.skerry.client.FileEditor;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;

/// Makes random changes of every kind to a small tree, with few names so that they collide.
record RandomChanges(FileSystem files, String root, Random random) {
  private static final List<String> NAMES = List.of("a", "b", "c", "d", ".skerry-sync");
  private static final Set<ErrorCode> IMPOSSIBLE =
      Set.of(
          ErrorCode.NOT_FOUND,
          ErrorCode.ALREADY_EXISTS,
          ErrorCode.NOT_A_DIRECTORY,
          ErrorCode.IS_A_DIRECTORY,
          ErrorCode.DIRECTORY_NOT_EMPTY,
          ErrorCode.INVALID_ARGUMENT,
          ErrorCode.NOT_PERMITTED,
          ErrorCode.NOT_SUPPORTED,
          ErrorCode.NO_SUCH_DEVICE,
          ErrorCode.NO_DATA,
          ErrorCode.PERMISSION_DENIED);

  /// Returns a tree's entries, each directory before its own.
  static List<FileStatus> entries(FileSystem files, String root) throws IOException {
    List<FileStatus> all = new ArrayList<>(List.of(files.stat(root)));
    for (int i = 0; i < all.size(); i++) {
      if (all.get(i).isDirectory()) {
        all.addAll(files.list(all.get(i).path()).toList());
      }
    }
    return all;
  }

  void apply(int count) throws IOException {
    List<FileStatus> all = List.of();
    for (int i = 0; i < count; i++) {
      if (i % 4 == 0) {
        all = entries(files, root);
      }
      String name =
          pick(all.stream().filter(FileStatus::isDirectory).toList()).path() + '/' + pick(NAMES);
      try {
        change(pick(all).path(), pick(all).path(), name);
      } catch (SkerryException e) {
        if (!IMPOSSIBLE.contains(e.errorCode())) {
          throw e;
        }
      }
    }
  }

  private void change(String entry, String other, String name) throws IOException {
    switch (random.nextInt(25)) {
      case 0, 1, 2 -> files.createDirectory(name, 0755);
      case 3, 4 -> write(name);
      case 5, 6 -> write(entry);
      case 7, 8 -> files.rename(entry, name, true);
      case 9, 10 -> files.exchange(entry, other);
      case 11, 12, 13 -> files.createLink(name, entry);
      case 14 -> files.deleteTree(entry);
      case 15 -> files.createSymbolicLink(name, "no/where" + random.nextInt(9));
      case 16 -> files.createSpecial(name, FileType.FIFO, 0640, 0);
      case 17 -> files.setMode(entry, random.nextInt(010000));
      case 18 ->
          files.setOwner(
              entry, Optional.of(pick(List.of("alice", "bob", "987654"))), Optional.of("987655"));
      case 19 ->
          files.setTimes(
              entry,
              Optional.of(Instant.ofEpochSecond(random.nextInt(), 7)),
              Optional.of(Instant.EPOCH));
      case 20 ->
          files
              .attributes()
              .set(entry, "user.a", new byte[random.nextInt(3)], FileAttributes.SetMode.ANY);
      case 21 -> files.attributes().remove(entry, "user.a");
      case 22 -> files.attributes().setAcl(entry, acl());
      case 23 -> files.attributes().setDefaultAcl(entry, acl());
      default -> files.truncate(entry, random.nextInt(400_000));
    }
  }

  private void write(String path) throws IOException {
    byte[] bytes = new byte[pick(List.of(0, 10, 100, 300_000))];
    random.nextBytes(bytes);
    try (FileEditor file = files.edit(path, CreateOptions.defaults().updating())) {
      file.write(pick(List.of(0, 0, 5, 70_000)), bytes, 0, bytes.length);
    }
  }

  private List<AclEntry> acl() {
    return random.nextInt(3) == 0
        ? List.of()
        : List.of(
            new AclEntry(AclEntry.Tag.OWNER, "", 7),
            new AclEntry(AclEntry.Tag.USER, "bob", random.nextInt(8)),
            new AclEntry(AclEntry.Tag.OWNING_GROUP, "", 5),
            new AclEntry(AclEntry.Tag.MASK, "", 7),
            new AclEntry(AclEntry.Tag.OTHER, "", 0));
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
