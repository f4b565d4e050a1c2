package io.skerry.transfer;

import io.skerry.client.AclEntry;
import io.skerry.client.AclEntry.Tag;
import io.skerry.client.EntryAttributes;
import io.skerry.client.Restrictions;
import io.skerry.client.TreeClone;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.transfer.TransferSettings.Flag;
import io.skerry.transfer.store.Creation;
import io.skerry.transfer.store.Entry;
import io.skerry.transfer.store.Location;
import io.skerry.transfer.store.Store;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileAlreadyExistsException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/// Copies a directory. A new one is owner-only until its entries are complete, and only then gets
/// the attributes of its source. It has the source's restrictions, and any inherited default ACL,
/// from the start.
final class DirectoryCopy extends EntryCopy {
  private static final int ENTRIES_PER_STEP = 128;
  private static final int OWNER_ALL = 0700;

  /// The path below the root of the copy, with a trailing slash; empty for the root.
  private final String prefix;

  private final DirectoryCopy root;

  /// The number of unfinished entries, plus one until the listing ends.
  private final AtomicInteger unfinished = new AtomicInteger(1);

  /// Empty if a dry run would create the directory.
  private volatile Optional<Entry> directory = Optional.empty();

  private volatile boolean isNew;
  private boolean keepAttributes;

  /// The final attributes of a directory that is shared with other users.
  private volatile Optional<EntryAttributes> shared = Optional.empty();

  private volatile Optional<EntryAttributes> inheritanceOfEntries = Optional.empty();
  private volatile Restrictions restrictionsOfEntries = Restrictions.NONE;

  DirectoryCopy(
      TransferContext context,
      Entry source,
      Location target,
      Optional<DirectoryCopy> parent,
      String prefix) {
    super(context, source, target, parent);
    this.prefix = prefix;
    this.root = parent.isPresent() ? parent.get().root : this;
  }

  void keepAttributes() {
    keepAttributes = true;
  }

  boolean isNew() {
    return isNew;
  }

  Optional<EntryAttributes> inheritanceOfEntries() {
    return inheritanceOfEntries;
  }

  Restrictions restrictionsOfEntries() {
    return restrictionsOfEntries;
  }

  @Override
  void start(Optional<Entry> existing) throws IOException {
    if (context.sameStore
        && root.directory.filter(top -> top.id().equals(source.id())).isPresent()) {
      throw new IOException(root.source.path() + ": cannot be copied into itself");
    }
    isNew = existing.isEmpty();
    if (isNew) {
      screen(source, maxBytes -> Optional.empty());
    }
    directory = existing;
    if (existing.isPresent() && isShared(existing.get())) {
      merge(existing.get());
    } else if (existing.isPresent()) {
      reuse(existing.get());
    } else if (has(Flag.DRY_RUN)) {
      reportCopied();
      scheduleListing();
    } else if (tryClone()) {
      finish();
    } else {
      Restrictions restrictions = restrictions();
      shared =
          inherits() && !restrictions.isPrivate()
              ? Optional.of(attributesFor(source))
              : Optional.empty();
      inheritanceOfEntries = shared;
      EntryAttributes initial =
          shared
              .map(it -> it.withMode(it.mode() | OWNER_ALL))
              .orElse(restrictions.applyTo(EntryAttributes.ofMode(OWNER_ALL)));
      context.create(
          new Creation(target, new Creation.Directory(), initial, false),
          result -> attempt(() -> created(result)));
    }
  }

  private Restrictions restrictions() throws IOException {
    return context.to.supportsShares()
        ? context.attributes.restrictions(source.attributes(AttributeMapper.IGNORE)).and(imposed())
        : Restrictions.NONE;
  }

  /// Makes the entries withhold what the source does, unless an existing directory already does so.
  private void imposeOnEntries(Entry existing) throws IOException {
    Restrictions wanted = keepAttributes ? Restrictions.NONE : restrictions();
    if (!wanted.equals(Restrictions.NONE)
        && !context
            .attributes
            .restrictionsOfCopy(existing.attributes(AttributeMapper.IGNORE))
            .includes(wanted)) {
      restrictionsOfEntries = wanted;
    }
  }

  private void created(Entry.Lookup result) throws IOException {
    try {
      directory = Optional.of(result.get());
      reportCopied();
    } catch (IOException e) {
      if (!(e instanceof FileAlreadyExistsException
          || (e instanceof SkerryException remote
              && remote.errorCode() == ErrorCode.ALREADY_EXISTS))) {
        throw e;
      }
      // A concurrent transfer has created it.
      directory =
          Optional.of(context.to.find(target).filter(Entry::isDirectory).orElseThrow(() -> e));
      isNew = false;
      imposeOnEntries(directory.orElseThrow());
    }
    scheduleListing();
  }

  /// Copies into a shared directory, which keeps its permissions.
  private void merge(Entry existing) throws IOException {
    imposeOnEntries(existing);
    EntryAttributes current = existing.attributes(message -> {});
    inheritanceOfEntries = Optional.of(current).filter(it -> !it.defaultAcl().isEmpty());
    if (!keepAttributes) {
      EntryAttributes own = attributesFor(source, existing);
      shared = Optional.of(own);
      keepAttributes = !context.to.controls(existing);
    }
    scheduleListing();
  }

  /// A directory gets the restrictions of its source before it gets the entries, and an earlier
  /// copy of a read-only directory must become writable again.
  private void reuse(Entry existing) throws IOException {
    imposeOnEntries(existing);
    Restrictions missing = restrictionsOfEntries;
    boolean restricts = !missing.equals(Restrictions.NONE) && context.to.controls(existing);
    if (keepAttributes || has(Flag.DRY_RUN) || !(restricts || isReadOnlyCopy(existing))) {
      scheduleListing();
      return;
    }
    if (restricts) {
      restrictionsOfEntries = Restrictions.NONE;
    }
    EntryAttributes current = existing.attributes(message -> {});
    List<AclEntry> acl =
        current.acl().stream()
            .map(entry -> entry.tag() == Tag.OWNER ? new AclEntry(Tag.OWNER, "", 7) : entry)
            .toList();
    EntryAttributes writable =
        EntryAttributes.ofMode(existing.mode() | OWNER_ALL)
            .withAcls(acl, current.defaultAcl())
            .withFromUmask(current.fromUmask());
    context.update(
        new Store.Update(existing, restricts ? missing.applyTo(writable) : writable),
        this::scheduleListing);
  }

  private boolean isReadOnlyCopy(Entry existing) throws IOException {
    return (existing.mode() & OWNER_ALL) != OWNER_ALL
        && existing.mode() == context.attributes.forCopyOf(source, imposed()).mode();
  }

  private boolean tryClone() throws IOException {
    if (!has(Flag.CLONE)
        || has(Flag.ITEMIZE)
        || has(Flag.OWNERS)
        || inherits()
        || !imposed().equals(Restrictions.NONE)
        || !context.settings.filter().isEmpty()
        || !(has(Flag.TRUST_REPOSITORIES) || context.to.admitsClone(source, target))) {
      return false;
    }
    Optional<TreeClone> clone = context.to.cloneTree(source, target);
    clone.ifPresent(context.listener::cloned);
    return clone.isPresent();
  }

  private void scheduleListing() {
    context.scheduler.submit(List.of(() -> attempt(this::list)));
  }

  private void list() {
    try {
      scheduleEntries(source.list());
    } catch (IOException e) {
      context.report(e);
      release();
    }
  }

  /// Schedules the next few entries, followed by the rest of the listing.
  private void scheduleEntries(Entry.Listing listing) {
    List<Runnable> tasks = new ArrayList<>();
    try {
      while (tasks.size() < ENTRIES_PER_STEP && !context.isStopped()) {
        Optional<Entry.Child> child = listing.next();
        if (child.isEmpty()) {
          break;
        }
        context.to.expect(target.child(child.get().name(), 0));
        tasks.add(() -> copy(child.get()));
      }
    } catch (IOException | UncheckedIOException e) {
      context.report(e);
    }
    unfinished.addAndGet(tasks.size());
    if (tasks.size() == ENTRIES_PER_STEP) {
      tasks.add(() -> scheduleEntries(listing));
    } else {
      try {
        listing.close();
      } catch (IOException e) {
        context.report(e);
      }
      release();
    }
    context.scheduler.submit(tasks);
  }

  private void copy(Entry.Child child) {
    String path = prefix + child.name();
    PathFilter filter = context.settings.filter();
    Entry entry;
    try {
      entry = child.lookup().get();
    } catch (IOException e) {
      if (!filter.skips(path, true)) {
        context.report(e);
      }
      release();
      return;
    }
    Location location =
        directory
            .map(found -> target.child(child.name(), found.id()))
            .orElseGet(() -> target.child(child.name(), 0));
    if (filter.skips(path, entry.isDirectory())) {
      release();
    } else if (entry.isDirectory()) {
      new DirectoryCopy(context, entry, location, Optional.of(this), path + '/').run();
    } else {
      new FileCopy(context, entry, location, Optional.of(this)).run();
    }
  }

  /// Records that an entry, or the listing, has ended.
  void release() {
    if (unfinished.decrementAndGet() == 0) {
      context.scheduler.submit(List.of(() -> attempt(this::setAttributes)));
    }
  }

  private void setAttributes() throws IOException {
    if (has(Flag.DRY_RUN) || keepAttributes) {
      finish();
    } else {
      context.update(new Store.Update(directory.orElseThrow(), finalAttributes()), this::finish);
    }
  }

  private EntryAttributes finalAttributes() throws IOException {
    if (shared.isEmpty() || isNew) {
      return shared.isPresent() ? shared.get() : attributesFor(source);
    }
    // Read again, so that a change of permissions during the copy is not undone.
    Entry now =
        context
            .to
            .find(target)
            .filter(it -> it.id().equals(directory.orElseThrow().id()))
            .orElseThrow(() -> failure("was replaced during the copy"));
    EntryAttributes current = now.attributes(message -> {});
    return shared
        .get()
        .withMode(current.mode())
        .withAcls(current.acl(), current.defaultAcl())
        .withFromUmask(current.fromUmask());
  }
}
