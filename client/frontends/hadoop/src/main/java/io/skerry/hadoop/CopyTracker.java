package io.skerry.hadoop;

import io.skerry.client.EntryAttributes;
import io.skerry.client.FileAcls;
import io.skerry.client.FileAttributes;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.LinkPolicy;
import io.skerry.client.PrivateDirectories;
import io.skerry.client.Restrictions;
import io.skerry.client.error.SkerryException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Passes the [Restrictions] of a source on to its copy. Thread-safe.
///
/// Hadoop has no copy operation. Its tools read one path and create another on the same thread,
/// possibly through two file systems, so this class pairs those calls when such a tool makes them.
/// A file is restricted before it gets data, and a directory before it gets entries.
final class CopyTracker {
  private static final int MAX_FRAMES = 24;

  /// These open a file before they create its copy, and list a directory afterward.
  private static final Set<String> TOOLS =
      Set.of(
          "org.apache.hadoop.fs.FileUtil",
          "org.apache.hadoop.fs.FileContext$Util",
          "org.apache.hadoop.fs.shell.CommandWithDestination");

  /// This creates a file before it opens the source.
  private static final Set<String> DISTCP =
      Set.of("org.apache.hadoop.tools.mapred.RetriableFileCopyCommand");

  private static final ThreadLocal<Source> OPENED = new ThreadLocal<>();
  private static final ThreadLocal<Target> CREATED = new ThreadLocal<>();

  private record Target(FileSystem files, String path, boolean directory) {}

  private record Source(FileSystem files, FileStatus status) {}

  private CopyTracker() {}

  static void opened(FileSystem files, FileStatus source) throws SkerryException {
    OPENED.remove();
    Optional<Target> target = takeCreated().filter(it -> !it.directory());
    if (target.isPresent() && isIn(DISTCP)) {
      restrict(target.get(), new Source(files, source));
    } else if (isIn(TOOLS)) {
      OPENED.set(new Source(files, source));
    }
  }

  static void closed() {
    OPENED.remove();
  }

  /// A tool that turns to another path has finished with the directory that it created.
  static void lookingUp(String path) {
    Target target = CREATED.get();
    if (target != null && target.directory() && !target.path().equals(path)) {
      CREATED.remove();
    }
  }

  static void listing(FileSystem files, String directory) throws SkerryException {
    Optional<Target> target = takeCreated().filter(Target::directory);
    if (target.isPresent() && isIn(TOOLS)) {
      restrict(target.get(), new Source(files, files.stat(directory, LinkPolicy.FOLLOW)));
    }
  }

  static void createdFile(FileSystem files, String path) throws SkerryException {
    Source source = OPENED.get();
    OPENED.remove();
    Target target = new Target(files, path, false);
    CREATED.remove();
    if (source != null && isIn(TOOLS)) {
      restrict(target, source);
    } else if (isIn(DISTCP)) {
      CREATED.set(target);
    }
  }

  static void createdDirectory(FileSystem files, String path) {
    CREATED.remove();
    if (isIn(TOOLS)) {
      CREATED.set(new Target(files, path, true));
    }
  }

  private static Optional<Target> takeCreated() {
    Optional<Target> target = Optional.ofNullable(CREATED.get());
    CREATED.remove();
    return target;
  }

  private static void restrict(Target target, Source source) throws SkerryException {
    Restrictions wanted =
        source
            .files()
            .attributes()
            .restrictions(source.status())
            .and(
                PrivateDirectories.ofCopy(
                    source.files(), source.status().path(), target.files(), target.path()));
    if (wanted.equals(Restrictions.NONE)) {
      return;
    }
    FileAttributes attributes = target.files().attributes();
    FileAcls acls = attributes.acl(target.files().realPath(target.path()));
    Restrictions present = attributes.restrictions(acls.status());
    if (!present.includes(wanted)) {
      EntryAttributes current =
          EntryAttributes.ofMode(acls.status().mode()).withAcls(acls.access(), acls.defaults());
      Optional<SkerryException> failure =
          attributes
              .setAll(
                  List.of(Map.entry(acls.status().path(), present.and(wanted).applyTo(current))))
              .get(0);
      if (failure.isPresent()) {
        throw failure.get();
      }
    }
  }

  /// Returns whether one of the classes is among the callers.
  static boolean isIn(Set<String> classes) {
    return StackWalker.getInstance()
        .walk(
            frames -> frames.limit(MAX_FRAMES).anyMatch(it -> classes.contains(it.getClassName())));
  }
}
