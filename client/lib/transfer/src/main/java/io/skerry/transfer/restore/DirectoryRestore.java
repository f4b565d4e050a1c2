package io.skerry.transfer.restore;

import io.skerry.client.EntryAttributes;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.NewEntry;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.PinnedPath;
import io.skerry.transfer.restore.RestoreListener.Action;
import io.skerry.transfer.store.Location;
import java.util.Optional;

/// Restores or removes one directory itself, before and after its entries. Thread-safe.
final class DirectoryRestore {
  private static final int OWNER_ALL = 0700;
  private static final int OWNER_LIST = 0500;

  private final RestoreContext context;
  private final Optional<FileStatus> source;
  private final FileStatus live;
  private final Action action;

  /// The attributes after the restore's own last change; empty if it has made none.
  private Optional<EntryAttributes> temporary = Optional.empty();

  private boolean prepared;

  private DirectoryRestore(
      RestoreContext context, Optional<FileStatus> source, FileStatus live, Action action) {
    this.context = context;
    this.source = source;
    this.live = live;
    this.action = action;
  }

  /// Creates a missing directory. It is writable by its owner until [#finish].
  static DirectoryRestore create(RestoreContext context, Location target, FileStatus source)
      throws SkerryException {
    if (context.isDryRun()) {
      return new DirectoryRestore(context, Optional.of(source), source, Action.CREATE);
    }
    EntryAttributes attributes = context.attributes(source).withMode(source.mode() | OWNER_ALL);
    FileStatus created = context.create(NewEntry.directory(FileRestore.pinned(target), attributes));
    var directory = new DirectoryRestore(context, Optional.of(source), created, Action.CREATE);
    directory.temporary = Optional.of(context.attributes(created));
    return directory;
  }

  /// @param source empty to remove the directory
  static DirectoryRestore open(RestoreContext context, Optional<FileStatus> source, FileStatus live)
      throws SkerryException {
    Action action = Action.DELETE;
    if (source.isPresent()) {
      action = context.hasAttributes(live, source.get()) ? Action.UNCHANGED : Action.UPDATE;
    } else {
      context.requireRecreatable(live);
    }
    var directory = new DirectoryRestore(context, source, live, action);
    boolean otherPermissions =
        action == Action.UPDATE && !context.hasAttributesExceptTimes(live, source.orElseThrow());
    if (!context.isDryRun() && otherPermissions && context.controls(live)) {
      // Restored entries must not appear under wider permissions than they had.
      context.requireSaved(live);
      FileStatus writable = context.grantOwner(live, OWNER_ALL);
      EntryAttributes wanted = context.attributes(source.orElseThrow());
      FileStatus changed =
          context.setAttributes(writable, wanted.withMode(wanted.mode() | OWNER_ALL));
      directory.temporary = Optional.of(context.attributes(changed));
    } else if (action == Action.DELETE && context.ownerLacks(live, OWNER_LIST)) {
      directory.prepare();
    }
    return directory;
  }

  long inode() {
    return live.inode();
  }

  /// Makes a read-only directory writable. Called before each possible change to its entries.
  synchronized void prepare() throws SkerryException {
    if (!context.isDryRun() && temporary.isEmpty() && context.ownerLacks(live, OWNER_ALL)) {
      context.requireSaved(live);
      temporary = Optional.of(context.attributes(context.grantOwner(live, OWNER_ALL)));
    }
    prepared = true;
  }

  /// Sets the final attributes, or removes the directory, which must be empty.
  synchronized Action finish() throws SkerryException {
    if (context.isDryRun() || (action == Action.UNCHANGED && !prepared)) {
      return action;
    }
    FileStatus current = context.files().stat(PinnedPath.of(live));
    if (source.isPresent() && context.hasAttributes(current, source.get())) {
      return action;
    }
    if (temporary.isEmpty()) {
      context.requireSaved(current);
    } else if (!RestoreContext.equalExceptTimes(context.attributes(current), temporary.get())) {
      throw RestoreContext.conflict(live.path());
    }
    if (source.isPresent()) {
      RestoreContext.requireSetgid(
          context.setAttributes(current, context.attributes(source.get())), source.get());
    } else {
      remove(current);
    }
    return action;
  }

  private void remove(FileStatus current) throws SkerryException {
    FileSystem files = context.files();
    try {
      files.removeDirectory(files.ifUnchanged(current));
    } catch (SkerryException e) {
      if (temporary.isPresent()) {
        files.setMode(files.ifUnchanged(current), live.mode());
      }
      throw e;
    }
  }
}
