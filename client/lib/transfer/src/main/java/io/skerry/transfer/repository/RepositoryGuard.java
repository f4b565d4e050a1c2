package io.skerry.transfer.repository;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.skerry.client.config.ProcessEnvironment;
import io.skerry.client.config.ProtectedPaths;
import io.skerry.disk.FileNames;
import io.skerry.disk.PortableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Refuses downloads with which another user could make Git or Mercurial run commands. Both trust a
/// repository that the user owns, and the user owns every download.
///
/// It reads each local directory once, so an instance serves one transfer or one round of a sync.
/// Paths are absolute. Thread-safe.
public final class RepositoryGuard {
  /// Explains a refusal, without the path.
  public static final String REASON =
      "not downloaded, because another user may have written it and it could make Git or Mercurial"
          + " run commands as you";

  private static final int MAX_DIRECTORIES = 16_384;

  private final ProcessEnvironment user;
  private final Map<Path, Directory> directories = new HashMap<>();

  /// The markers that are about to arrive, by the key of their directory.
  private final Map<String, Set<String>> expected = new HashMap<>();

  /// The keys of ordinary directories that have received what would be a control file in a
  /// repository. The files may not be on the disk yet.
  private final Set<String> unchecked = new HashSet<>();

  private @Nullable ReferencedPaths references;

  /// A local directory, which need not exist.
  ///
  /// @param name the folded name
  /// @param markers those on the disk
  private record Directory(
      Path real, String key, String name, Set<String> markers, @Nullable Directory parent) {
    boolean isWorktree() {
      return parent != null
          && parent.name.equals("worktrees")
          && parent.parent != null
          && ControlFiles.isGit(parent.parent.name);
    }
  }

  /// @param user locates the user's own settings
  public RepositoryGuard(ProcessEnvironment user) {
    this.user = user;
  }

  private static String nameOf(Path path) {
    return FileNames.fold(String.valueOf(path.getFileName()));
  }

  private ReferencedPaths references() {
    if (references == null) {
      references = new ReferencedPaths(user);
    }
    return references;
  }

  private Directory parentOf(Path target) {
    return directory(Objects.requireNonNullElse(target.getParent(), target));
  }

  private Directory directory(Path path) {
    Directory known = directories.get(path);
    if (known == null) {
      Path real = ProtectedPaths.realPath(path);
      known = real.equals(path) ? read(real) : directory(real);
      if (directories.size() >= MAX_DIRECTORIES) {
        directories.clear();
      }
      directories.put(path, known);
    }
    return known;
  }

  private Directory read(Path real) {
    Directory parent = real.getParent() == null ? null : directory(real.getParent());
    Set<String> markers = new HashSet<>();
    if (Files.isDirectory(real)) {
      for (String name : ControlFiles.MARKERS) {
        if (Files.exists(real.resolve(name.replace("head", "HEAD")), NOFOLLOW_LINKS)) {
          markers.add(name);
        }
      }
      references().addWorkingTree(real);
      if (ControlFiles.formGitDirectory(markers) && !ControlFiles.isGit(nameOf(real))) {
        references().addGitDirectory(real, real);
      }
    }
    return new Directory(real, ReferencedPaths.key(real), nameOf(real), markers, parent);
  }

  private boolean isGit(Directory directory) {
    Set<String> markers = new HashSet<>(directory.markers());
    markers.addAll(expected.getOrDefault(directory.key(), Set.of()));
    return ControlFiles.isGit(directory.name()) || ControlFiles.formGitDirectory(markers);
  }

  /// Announces an entry before its siblings are checked. This is optional: without it, the guard
  /// may admit the settings of a bare repository and then refuse the entry that completes it.
  public void expect(Path target) {
    String name = nameOf(target);
    if (ControlFiles.MARKERS.contains(name)) {
      synchronized (this) {
        expected.computeIfAbsent(parentOf(target).key(), key -> new HashSet<>()).add(name);
      }
    }
  }

  /// Returns whether an entry may be stored at `target`.
  public boolean admits(Path target, Download entry) throws IOException {
    return isInert(target, entry) || entry.ownership().isOwn();
  }

  private boolean isInert(Path target, Download entry) throws IOException {
    String name = nameOf(target);
    Directory parent;
    List<String> path = new ArrayList<>(List.of(name));
    List<Boolean> isGit = new ArrayList<>();
    boolean completesRepository;
    synchronized (this) {
      expect(target);
      parent = parentOf(target);
      for (Directory at = parent; at != null; at = at.parent()) {
        isGit.add(0, isGit(at));
        if (!isGit.get(0)
            && entry.kind() != Download.Kind.DIRECTORY
            && ControlFiles.isGitControl(path)) {
          unchecked.add(at.key());
        }
        path.add(0, at.name());
      }
      String key = parent.key() + name + "/";
      completesRepository =
          ControlFiles.MARKERS.contains(name)
              && isGit(parent)
              && !ControlFiles.isGit(parent.name())
              && !ControlFiles.formGitDirectory(parent.markers());
      if ((completesRepository && unchecked.contains(parent.key()))
          || (entry.kind() == Download.Kind.FILE && references().covers(key))
          || (entry.kind() == Download.Kind.LINK && references().touches(key))) {
        return false;
      }
    }
    return ControlFiles.isInert(path, isGit::get, entry)
        && (!completesRepository || holdsOnlyInertEntries(parent, parent.real()));
  }

  /// Checks what an ordinary directory has received before it becomes a repository.
  private static boolean holdsOnlyInertEntries(Directory repository, Path directory)
      throws IOException {
    List<Path> entries =
        Files.isDirectory(directory, NOFOLLOW_LINKS) ? PortableFiles.list(directory) : List.of();
    for (Path path : entries) {
      List<String> names = new ArrayList<>();
      repository.real().relativize(path).forEach(name -> names.add(nameOf(name)));
      if (!ControlFiles.isInertInGit(names, local(path), repository.isWorktree())
          || !holdsOnlyInertEntries(repository, path)) {
        return false;
      }
    }
    return true;
  }

  private static Download local(Path path) {
    Download.Kind kind =
        Files.isRegularFile(path, NOFOLLOW_LINKS) ? Download.Kind.FILE : Download.Kind.DIRECTORY;
    return new Download(
        Files.isSymbolicLink(path) ? Download.Kind.LINK : kind,
        maxBytes ->
            Files.size(path) > maxBytes ? Optional.empty() : Optional.of(Files.readAllBytes(path)),
        () -> false);
  }

  /// Returns whether renaming a local entry to `target` can make it, or something in it, a control
  /// file. The caller must then download each entry instead.
  public synchronized boolean refusesRename(Path target) {
    String name = nameOf(target);
    Directory parent = parentOf(target);
    for (Directory at = parent; at != null; at = at.parent()) {
      // A directory that has `HEAD` can become a repository while the renames are carried out.
      if (isGit(at) || ControlFiles.isMercurial(at.name()) || at.markers().contains("head")) {
        return true;
      }
    }
    return ControlFiles.isGit(name)
        || ControlFiles.isMercurial(name)
        || ControlFiles.MARKERS.contains(name)
        || references().touches(parent.key() + name + "/");
  }
}
