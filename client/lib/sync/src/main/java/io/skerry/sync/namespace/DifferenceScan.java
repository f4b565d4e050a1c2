package io.skerry.sync.namespace;

import io.skerry.client.FileStatus;
import io.skerry.client.SnapshotDiff;
import io.skerry.sync.internal.endpoint.Layout;
import io.skerry.sync.internal.endpoint.StaleEntryException;
import io.skerry.sync.internal.endpoint.TreePath;
import io.skerry.sync.namespace.Worklist.Node;
import io.skerry.transfer.restore.ListingMerge;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Fills the worklist by comparing directories of the source with their copies. Of a directory in
/// the common snapshot, it compares only the names that either side has changed since. The target's
/// changes include those of interrupted rounds.
record DifferenceScan(RoundContext round) {
  /// A directory with this many changed names is listed.
  private static final int MAX_LOOKUPS = 2_000;

  private static final int CONCURRENT_LISTINGS = 32;
  private static final int ENTRIES_PER_TRANSACTION = 256;

  private record Lookup(Node directory, String name) {}

  private record Parent(InodeTree tree, String path) {}

  private interface Comparison {
    void accept(Node directory, ListingMerge.Pair entries) throws IOException;
  }

  /// Returns false if a diff has left out changes, so that the whole trees must be compared.
  boolean run(String snapshot) throws IOException {
    start();
    if (round.common().isPresent()) {
      CommonSnapshot common = round.common().get();
      List<Boolean> complete =
          round
              .parallel()
              .map(
                  List.of(true, false),
                  2,
                  atSource ->
                      atSource
                          ? readDiff(common.source(), round.source(), Optional.of(snapshot))
                          : readDiff(common.target(), round.target(), Optional.empty()));
      if (complete.contains(false)) {
        return false;
      }
    }
    round.work().forNodes(this::visit);
    // Everything appears absent in a snapshot that has been deleted.
    if (round.source().find(InodeTree.ROOT).isEmpty()) {
      throw new IOException("snapshot " + snapshot + " was deleted while it was being copied");
    }
    return true;
  }

  /// Rebuilds the inode map by pairing equal paths. The two trees must be a common snapshot.
  void pairByPath() throws IOException {
    round.copies().clear();
    start();
    round.work().forNodes(page -> list(page, this::pair));
  }

  private void pair(Node directory, ListingMerge.Pair entries) throws IOException {
    String path = Worklist.path(directory.path(), entries.name());
    if (!entries.source().map(FileStatus::type).equals(entries.live().map(FileStatus::type))) {
      InodeMap.markDivergent(round.work().database(), path);
      return;
    }
    FileStatus original = entries.source().orElseThrow();
    FileStatus copy = entries.live().orElseThrow();
    round.copies().put(original, copy, Layout.EMPTY);
    if (new AttributeCopier(round).differInSharing(original, copy)) {
      InodeMap.markDivergent(round.work().database(), "");
    }
    if (original.isDirectory()) {
      addDirectory(InodeTree.number(original), path);
    }
  }

  private void start() throws IOException {
    round.work().clear();
    addDirectory(InodeTree.ROOT, "");
  }

  private void addDirectory(long source, String path) throws IOException {
    long target = round.copies().bySource(source).map(InodeMap.Copy::target).orElse(0L);
    round.work().add(new Node(source, target, path, true), false);
  }

  private boolean readDiff(InodeTree before, InodeTree after, Optional<String> snapshot)
      throws IOException {
    String namespace = after.side().namespace();
    SnapshotDiff diff =
        after.files().snapshots().diff(namespace, round.common().orElseThrow().name(), snapshot);
    while (diff.hasNext() && !diff.isIncomplete()) {
      Map<Parent, List<String>> names = new HashMap<>();
      for (int i = 0; i < Worklist.PAGE_ROWS && diff.hasNext(); i++) {
        SnapshotDiff.Change change = diff.next();
        collect(names, change.kind() == SnapshotDiff.Kind.DELETED ? before : after, change.path());
        change.from().ifPresent(from -> collect(names, before, from));
      }
      round
          .parallel()
          .forEach(
              List.copyOf(names.entrySet()),
              RoundContext.THREADS,
              it -> hint(it.getKey(), it.getValue(), snapshot.isPresent()));
    }
    return !diff.isIncomplete();
  }

  private static void collect(Map<Parent, List<String>> names, InodeTree tree, String absolute) {
    int slash = absolute.indexOf('/', 1);
    if (slash > 0) {
      String path = absolute.substring(slash + 1);
      names
          .computeIfAbsent(new Parent(tree, TreePath.parent(path)), any -> new ArrayList<>())
          .add(TreePath.name(path));
    }
  }

  private void hint(Parent parent, List<String> names, boolean atSource) throws IOException {
    long inode =
        InodeTree.number(
            parent
                .tree()
                .find(InodeTree.ROOT, parent.path())
                .orElseThrow(() -> new StaleEntryException(parent.path())));
    long source =
        atSource ? inode : round.copies().byTarget(inode).map(InodeMap.Copy::source).orElse(0L);
    if (source == 0) {
      return; // The directory is a stray in its own parent.
    }
    round
        .work()
        .database()
        .transaction(() -> {
          addDirectory(source, parent.path());
          for (String name : names) {
            round.work().hint(source, name);
          }
        });
  }

  private void visit(List<Node> page) throws IOException {
    List<Node> directories =
        round.parallel().map(page, RoundContext.THREADS, this::observe).stream()
            .filter(Node::directory)
            .toList();
    List<Node> whole = new ArrayList<>();
    List<Lookup> lookups = new ArrayList<>();
    for (Node directory : directories) {
      List<String> names = round.work().hints(directory.source(), MAX_LOOKUPS);
      if (names.size() == MAX_LOOKUPS || !isInCommonSnapshot(directory)) {
        whole.add(directory);
      } else {
        names.forEach(name -> lookups.add(new Lookup(directory, name)));
      }
      if (lookups.size() >= MAX_LOOKUPS) {
        round.parallel().forEach(lookups, RoundContext.THREADS, this::lookUp);
        lookups.clear();
      }
    }
    round.parallel().forEach(lookups, RoundContext.THREADS, this::lookUp);
    list(whole, this::compare);
  }

  /// Returns the node with 0 for each side on which it does not exist.
  private Node observe(Node node) throws IOException {
    Optional<FileStatus> copy = round.target().find(node.target());
    if (!node.directory()) {
      if (copy.filter(round.copies().bySource(node.source()).orElseThrow()::isStoredIn).isEmpty()) {
        round.work().setTarget(node.source(), 0);
      }
      return node;
    }
    Optional<FileStatus> original = round.source().find(node.source());
    if (original.isEmpty() || copy.isEmpty()) {
      round.work().setTarget(node.source(), 0);
    } else if (new AttributeCopier(round).mayDiffer(original.get(), copy.get())) {
      round.work().add(node, true);
    }
    return new Node(
        original.isPresent() ? node.source() : 0,
        copy.isPresent() ? node.target() : 0,
        node.path(),
        true);
  }

  private boolean isInCommonSnapshot(Node directory) {
    return directory.source() > 0
        && directory.target() > 0
        && round
            .common()
            .filter(it -> directory.source() <= it.lastSourceInode())
            .filter(it -> directory.target() <= it.lastTargetInode())
            .isPresent();
  }

  private void lookUp(Lookup lookup) throws IOException {
    Node directory = lookup.directory();
    var entries =
        new ListingMerge.Pair(
            round.source().find(directory.source(), lookup.name()),
            round.target().find(directory.target(), lookup.name()));
    round.work().database().transaction(() -> compare(directory, entries));
  }

  private void list(List<Node> directories, Comparison comparison) throws IOException {
    round.parallel().forEach(directories, CONCURRENT_LISTINGS, it -> list(it, comparison));
  }

  private void list(Node directory, Comparison comparison) throws IOException {
    var merge =
        new ListingMerge(
            round.source().list(directory.source()), round.target().list(directory.target()));
    while (true) {
      List<ListingMerge.Pair> batch =
          Stream.generate(merge::next)
              .limit(ENTRIES_PER_TRANSACTION)
              .flatMap(Optional::stream)
              .toList();
      if (batch.isEmpty()) {
        return;
      }
      round
          .work()
          .database()
          .transaction(() -> {
            for (ListingMerge.Pair entries : batch) {
              comparison.accept(directory, entries);
            }
          });
    }
  }

  private void compare(Node directory, ListingMerge.Pair entries) throws IOException {
    Optional<FileStatus> found = entries.live();
    if (entries.source().isPresent()) {
      FileStatus wanted = entries.source().get();
      if (found.isPresent()) {
        adopt(wanted, found.get());
      }
      long source = InodeTree.number(wanted);
      Optional<InodeMap.Copy> copy = round.copies().bySource(source).filter(it -> it.isOf(wanted));
      boolean inPlace = copy.isPresent() && found.filter(copy.get()::isStoredIn).isPresent();
      boolean outdated =
          !inPlace || new AttributeCopier(round).mayDiffer(wanted, found.orElseThrow());
      if (wanted.isDirectory() || (copy.isPresent() && outdated)) {
        String path = Worklist.path(directory.path(), wanted.name());
        long target = copy.map(InodeMap.Copy::target).orElse(0L);
        round.work().add(new Node(source, target, path, wanted.isDirectory()), outdated);
      }
      if (inPlace) {
        return;
      }
      round.work().addMissing(directory, wanted, found.isPresent());
    }
    if (found.isPresent()) {
      addStray(directory, found.get(), entries.source());
    }
  }

  /// Without a common snapshot, reuses an unknown directory of the right name, so that its files
  /// remain until they are replaced.
  private void adopt(FileStatus wanted, FileStatus found) throws IOException {
    if (round.common().isEmpty()
        && wanted.isDirectory()
        && found.isDirectory()
        && round.copies().bySource(InodeTree.number(wanted)).isEmpty()
        && round.copies().byTarget(found.inode()).isEmpty()) {
      round.copies().put(wanted, found, Layout.EMPTY);
    }
  }

  private void addStray(Node directory, FileStatus found, Optional<FileStatus> wanted)
      throws IOException {
    Worklist.Fate fate = Worklist.Fate.DELETED;
    // A hard link in a deleted tree would count as a link until the tree is purged.
    if (directory.source() == 0 && Worklist.hasOneName(found)) {
      fate = Worklist.Fate.DELETED_WITH_PARENT;
    } else if (wanted.isPresent() && !wanted.get().isDirectory() && !found.isDirectory()) {
      fate = Worklist.Fate.REPLACED;
    }
    round.work().addStray(directory, found, fate);
    if (found.isDirectory()) {
      long source =
          round.copies().byTarget(found.inode()).map(InodeMap.Copy::source).orElse(-found.inode());
      String path = Worklist.path(directory.path(), found.name());
      round.work().add(new Node(source, found.inode(), path, true), false);
    }
  }
}
