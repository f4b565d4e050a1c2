package io.skerry.testkit.mirror;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.ShareStatus;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.sync.SyncListener;
import io.skerry.sync.namespace.SnapshotReplicator;
import io.skerry.testkit.support.Contents;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Changes a shared tree, and checks after every step of a round that the member bob reads nothing
/// at the replica that the primary offered neither before nor after the changes. Each write stores
/// a new text.
final class SharedTreeRounds implements SyncListener {
  /// The views of one site.
  record Views(FileSystem admin, FileSystem member) {}

  private final String root;
  private final Views primary;
  private final Views replica;
  private final FileSystem owner;
  private final Set<String> seen = ConcurrentHashMap.newKeySet();
  private Set<String> readable = Set.of();
  private Optional<String> common = Optional.empty();
  private int counter;

  SharedTreeRounds(String root, FileSystem owner, Views primary, Views replica) {
    this.root = root;
    this.owner = owner;
    this.primary = primary;
    this.replica = replica;
  }

  void write(String path) throws IOException {
    byte[] text = (path + " " + counter++).getBytes(UTF_8);
    if (owner.exists(path)) {
      Contents.overwrite(owner, path, text);
    } else {
      Contents.write(owner, path, text);
    }
  }

  void share(String path) throws IOException {
    primary.admin().shares().add(path, "user:bob", NamespaceRole.READER, _ -> {});
  }

  void changeRandomly(Random random) throws IOException {
    List<FileStatus> all = entries(primary.admin(), root);
    List<FileStatus> directories = all.stream().filter(FileStatus::isDirectory).toList();
    FileStatus entry = all.get(random.nextInt(all.size()));
    String free = directories.get(random.nextInt(directories.size())).path() + "/n" + counter++;
    switch (random.nextInt(8)) {
      case 0 -> share(entry.path());
      case 1 -> {
        for (ShareStatus share : primary.admin().shares().list(root)) {
          if (share.path().isPresent()) {
            unshare(share);
            break;
          }
        }
      }
      case 2, 3 -> owner.setMode(entry.path(), entry.isPrivate() ? 0755 : 0700);
      case 4, 5 -> write(entry.isRegular() ? entry.path() : free);
      default -> {
        if (!free.startsWith(entry.path() + '/')) {
          owner.rename(entry.path(), free, false);
        }
      }
    }
  }

  /// An outer share may still give access.
  private void unshare(ShareStatus share) throws SkerryException {
    try {
      primary.admin().shares().remove(share, _ -> {});
    } catch (SkerryException e) {
      assertEquals(ErrorCode.ACCESS_REMAINS, e.errorCode(), e::toString);
    }
  }

  /// Runs a round, after which bob can read the same at both sites.
  void round(SnapshotReplicator replicator, String context) throws IOException {
    String name = "step-" + counter++;
    primary.admin().snapshots().create(root, name);
    seen.clear();
    assertEquals(List.of(), replicator.replicate(name, common).problems(), context);
    replica.admin().snapshots().create(root, name);
    common = Optional.of(name);
    seen.removeAll(readable);
    readable = read(primary);
    seen.removeAll(readable);
    assertEquals(Set.of(), seen, context);
    assertEquals(readable, read(replica), context);
  }

  @Override
  public void changed(Change change) {
    try {
      seen.addAll(read(replica));
    } catch (SkerryException | UncheckedIOException e) {
      // The round has just moved a directory; its own event follows.
    }
  }

  private Set<String> read(Views site) throws SkerryException {
    Set<String> texts = new HashSet<>();
    for (FileStatus entry : entries(site.admin(), root)) {
      try {
        if (entry.isRegular()) {
          texts.add(new String(Contents.read(site.member(), entry.path()), UTF_8));
        }
      } catch (IOException e) {
        // Not readable.
      }
    }
    return texts;
  }

  private static List<FileStatus> entries(FileSystem files, String path) throws SkerryException {
    List<FileStatus> all = new ArrayList<>();
    for (FileStatus entry : files.list(path)) {
      all.add(entry);
      if (entry.isDirectory()) {
        all.addAll(entries(files, entry.path()));
      }
    }
    return all;
  }
}
