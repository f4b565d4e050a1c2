package io.skerry.transfer;

import io.skerry.client.EntryAttributes;
import io.skerry.client.Restrictions;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.transfer.TransferSettings.Flag;
import io.skerry.transfer.repository.Download;
import io.skerry.transfer.store.Audience;
import io.skerry.transfer.store.Entry;
import io.skerry.transfer.store.Location;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.util.Optional;

/// The copy of one entry, as a chain of steps that run on the threads of a transfer.
abstract class EntryCopy implements Runnable {
  final TransferContext context;
  final Entry source;
  final Location target;
  final Optional<DirectoryCopy> parent;

  /// The mode and default ACL of the target's directory, if the copy inherits that ACL.
  private volatile Optional<EntryAttributes> inheritance = Optional.empty();

  /// Known only if the target exists.
  private volatile Audience audience = Audience.NONE;

  /// What the directories above an operand withhold.
  private volatile Restrictions enclosing = Restrictions.NONE;

  /// A step that either throws or arranges for [#finish] to be called.
  interface Step {
    void run() throws IOException;
  }

  EntryCopy(
      TransferContext context, Entry source, Location target, Optional<DirectoryCopy> parent) {
    this.context = context;
    this.source = source;
    this.target = target;
    this.parent = parent;
  }

  static EntryCopy root(TransferContext context, Entry source, Location target) {
    return source.isDirectory()
        ? new DirectoryCopy(context, source, target, Optional.empty(), "")
        : new FileCopy(context, source, target, Optional.empty());
  }

  /// The first step.
  ///
  /// @param existing what is currently at the target
  abstract void start(Optional<Entry> existing) throws IOException;

  @Override
  public final void run() {
    attempt(() -> {
      if (context.from.withholds(source)) {
        if (parent.isEmpty()) {
          context.listener.warned(source.path() + ": skipped, because it is Skerry's own state");
        }
        finish();
      } else if (context.to.admits(target, source.isDirectory())) {
        begin(findExisting());
      } else {
        context.listener.warned(
            source.path() + ": skipped, because it would be taken for Skerry's own state");
        finish();
      }
    });
  }

  private void begin(Optional<Entry> existing) throws IOException {
    inheritance = parent.isPresent() ? parent.get().inheritanceOfEntries() : findInheritance();
    if (parent.isEmpty()
        && context.leavesPrivateDirectory(
            Location.of(source.path()).parentPath(), target.parentPath())) {
      enclosing = Restrictions.PRIVATE;
    }
    if (existing.isPresent()) {
      String directory = target.parentPath().equals("/") ? target.path() : target.parentPath();
      Audience above = parent.isPresent() ? parent.get().audience() : context.audience(directory);
      audience = new Audience(above.shared() || existing.get().hasShares(), above.linkedFiles());
    }
    start(existing);
  }

  final Audience audience() {
    return audience;
  }

  /// Returns the restrictions of the source's directories that those of the target lack.
  final Restrictions imposed() {
    return parent.map(DirectoryCopy::restrictionsOfEntries).orElse(enclosing);
  }

  private Optional<EntryAttributes> findInheritance() throws IOException {
    try {
      return has(Flag.OWNERS) ? Optional.empty() : context.to.inheritance(target.parentPath());
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.NOT_FOUND) {
        throw e;
      }
      return Optional.empty(); // reported when the entry is created
    }
  }

  /// Fails if the target's store refuses this version of the source.
  final void screen(Entry version, Download.Reader content) throws IOException {
    Download.Kind kind = version.isRegular() ? Download.Kind.FILE : Download.Kind.LINK;
    if (!has(Flag.TRUST_REPOSITORIES)) {
      if (context.sameStore) {
        context.to.screenCopy(version, target);
      }
      context.to.screen(
          target,
          new Download(
              version.isDirectory() ? Download.Kind.DIRECTORY : kind,
              content,
              () -> context.from.isOwnWork(version)));
    }
  }

  final boolean inherits() {
    return inheritance.isPresent();
  }

  /// Returns whether the entry at the target keeps its permissions.
  final boolean isShared(Entry existing) throws IOException {
    return !has(Flag.OWNERS)
        && existing.type() == source.type()
        && (existing.isRegular() || existing.isDirectory())
        && (inherits() || audience.shared() || !source.hasMode() || context.to.isShared(existing));
  }

  /// Returns the attributes for a new copy.
  final EntryAttributes attributesFor(Entry original) throws IOException {
    return context.attributes.forCopyOf(
        original, inheritance, imposed(), context.listener::warned, context::reportLoss);
  }

  /// Returns the attributes for a copy that replaces the content of a shared entry.
  final EntryAttributes attributesFor(Entry original, Entry shared) throws IOException {
    EntryAttributes own =
        context.attributes.forCopyOf(
            original, inheritance, imposed(), AttributeMapper.IGNORE, AttributeMapper.IGNORE);
    return original.hasMode() ? own : Restrictions.of(own).applyTo(own.withMode(shared.mode()));
  }

  private Optional<Entry> findExisting() throws IOException {
    Optional<Entry> existing =
        parent.filter(DirectoryCopy::isNew).isPresent()
            ? Optional.empty()
            : context.to.find(target);
    if (existing.isEmpty() || (has(Flag.KEEP_EXISTING) && !source.isDirectory())) {
      return existing;
    }
    if (isSameFile(existing.get())) {
      throw new IOException(source.path() + " and " + target + " are the same file");
    }
    if (existing.get().isDirectory() != source.isDirectory()) {
      throw failure(
          source.isDirectory()
              ? "cannot overwrite a non-directory with a directory"
              : "Is a directory");
    }
    return existing;
  }

  /// Also detects a symbolic link that is about to replace the file that it points to.
  private boolean isSameFile(Entry existing) throws IOException {
    if (source.isSymbolicLink() == existing.isSymbolicLink()) {
      return context.sameStore && source.id().equals(existing.id());
    }
    Entry link = source.isSymbolicLink() ? source : existing;
    Entry file = source.isSymbolicLink() ? existing : source;
    try {
      // A local path can lead into the cluster through a mount, where only the volume differs.
      return (source.isSymbolicLink() ? context.from : context.to)
          .resolve(link.path())
          .filter(found -> found.id().inode() == file.id().inode())
          .filter(found ->
              context.sameStore ? found.id().equals(file.id()) : found.mtime().equals(file.mtime()))
          .isPresent();
    } catch (IOException e) {
      if (e instanceof SkerryException remote && remote.errorCode() == ErrorCode.UNAVAILABLE) {
        throw e;
      }
      return false; // the link leads nowhere
    }
  }

  final void attempt(Step step) {
    try {
      if (!context.isStopped()) {
        step.run();
      }
    } catch (IOException | RuntimeException e) {
      context.report(e);
      finish();
    }
  }

  /// Ends this copy, successful or not.
  void finish() {
    parent.ifPresent(DirectoryCopy::release);
  }

  final boolean has(Flag flag) {
    return context.settings.has(flag);
  }

  final void reportCopied() {
    context.listener.copied(source.path(), target.path(), source.type());
  }

  final IOException failure(String reason) {
    return new FileSystemException(target.path(), null, reason);
  }
}
