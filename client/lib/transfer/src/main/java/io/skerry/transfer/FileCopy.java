package io.skerry.transfer;

import io.skerry.client.EntryAttributes;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.transfer.TransferSettings.Flag;
import io.skerry.transfer.store.Content;
import io.skerry.transfer.store.Creation;
import io.skerry.transfer.store.Entry;
import io.skerry.transfer.store.Location;
import io.skerry.transfer.store.PendingFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileAlreadyExistsException;
import java.time.Instant;
import java.time.temporal.ChronoField;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.stream.IntStream;

/// Copies a regular file, symbolic link or special file.
final class FileCopy extends EntryCopy {
  private static final long MIN_RESUMABLE_BYTES = 16 << 20;

  /// The coarsest timestamp resolution in use, that of FAT.
  private static final long RESOLUTION_SECONDS = 2;

  /// Errors after which the data copied so far is still worth keeping.
  private static final Set<ErrorCode> OUTAGES =
      EnumSet.of(
          ErrorCode.UNAVAILABLE,
          ErrorCode.NOT_ENOUGH_REPLICAS,
          ErrorCode.SESSION_LOST,
          ErrorCode.OUTCOME_UNKNOWN,
          ErrorCode.SUSPENDED,
          ErrorCode.UNAUTHENTICATED);

  /// Whether the file's other names are waiting for this copy.
  private boolean isFirstName;

  private boolean replace;

  /// Whether the target has share links that end when it is replaced.
  private boolean endsLinks;

  /// The entry at the target, if it keeps its permissions.
  private Optional<Entry> shared = Optional.empty();

  FileCopy(TransferContext context, Entry source, Location target, Optional<DirectoryCopy> parent) {
    super(context, source, target, parent);
  }

  @Override
  void start(Optional<Entry> existing) throws IOException {
    if (existing.isPresent() && has(Flag.KEEP_EXISTING)) {
      context.listener.skipped(target.path());
      finish();
      return;
    }
    if (existing.filter(Entry::isDevice).isPresent() && !source.isDevice()) {
      throw failure("will not replace a device");
    }
    replace = existing.isPresent() || has(Flag.REPLACE);
    endsLinks = existing.isPresent() && audience().linkedFiles().contains(target.path());
    boolean keepsLinks = endsLinks && has(Flag.KEEP_LINKS) && source.isRegular();
    shared =
        keepsLinks || (existing.isPresent() && isShared(existing.get()))
            ? existing
            : Optional.empty();
    if (source.links() > 1) {
      HardLinkTable.Role role = context.hardLinks.claim(source.id(), this);
      if (role == HardLinkTable.Role.LINK) {
        link(context.hardLinks.firstCopy(source.id()), existing);
      }
      if (role != HardLinkTable.Role.COPY) {
        return;
      }
      isFirstName = true;
    }
    if (existing.isPresent() && isUpToDate(existing.get())) {
      context.listener.skipped(target.path());
      completed(existing.get().id().inode());
    } else {
      copy();
    }
  }

  private void link(Creation.HardLink first, Optional<Entry> existing) throws IOException {
    if (existing.isPresent()) {
      if (existing.get().id().inode() == first.inode()) {
        context.listener.skipped(target.path());
        finish();
        return;
      }
      if (!has(Flag.REPLACE) && !isIdentical(existing.get())) {
        throw new FileAlreadyExistsException(target.path());
      }
    }
    screen(source, maxBytes -> Optional.empty()); // The first name may have other content by now.
    if (has(Flag.DRY_RUN)) {
      reportCopied();
      finish();
      return;
    }
    context.create(
        new Creation(target, first, EntryAttributes.ofMode(0), replace),
        result ->
            attempt(() -> {
              try {
                copied(result.get());
              } catch (IOException e) {
                context.report(e);
                context.reportLoss(target + ": cannot preserve the hard link to " + first.path());
                context.scheduler.submit(List.of(() -> attempt(this::copy)));
              }
            }));
  }

  /// @throws FileAlreadyExistsException if the target differs and must not be replaced
  private boolean isUpToDate(Entry existing) throws IOException {
    if (has(Flag.REPLACE)) {
      return has(Flag.RESUME) && isIdentical(existing);
    }
    if (!isIdentical(existing)) {
      throw new FileAlreadyExistsException(target.path());
    }
    return true;
  }

  private boolean isIdentical(Entry existing) throws IOException {
    boolean sameTime = existing.mtime().equals(source.mtime());
    // Overwriting another user's file cannot set its time.
    boolean ignoreTime = shared.isPresent() && !context.to.controls(existing);
    if (existing.type() != source.type()
        || existing.size() != source.size()
        || !(sameTime || ignoreTime || isRounded(source.mtime(), existing.mtime()))
        || !context.attributes.matches(source, imposed(), existing, shared.isPresent())) {
      return false;
    }
    if (source.isRegular()) {
      return (sameTime && has(Flag.RESUME)) || context.contents.haveSameData(source, existing);
    }
    return source.isSymbolicLink()
        ? source.linkTarget().equals(existing.linkTarget())
        : source.device() == existing.device();
  }

  /// Returns whether `stored` is what a file system with coarser timestamps makes of `time`.
  private static boolean isRounded(Instant time, Instant stored) {
    if (stored.getNano() == 0) {
      return Math.abs(stored.getEpochSecond() - time.getEpochSecond()) <= RESOLUTION_SECONDS;
    }
    return IntStream.of(100, 1_000, 10_000_000)
        .anyMatch(nanos ->
            stored.equals(time.minusNanos(time.getLong(ChronoField.NANO_OF_SECOND) % nanos)));
  }

  private static Optional<byte[]> read(Content content, int maxBytes) throws IOException {
    long size = content.entry().size();
    if (size > maxBytes) {
      return Optional.empty();
    }
    byte[] bytes = new byte[(int) size];
    return content.read(0, bytes, bytes.length) == size ? Optional.of(bytes) : Optional.empty();
  }

  private void copy() throws IOException {
    if (has(Flag.DRY_RUN) || has(Flag.CLONE) || !source.isRegular()) {
      screen(
          source,
          maxBytes -> {
            try (Content content = source.open()) {
              return read(content, maxBytes);
            }
          });
    }
    if (has(Flag.DRY_RUN)) {
      context.listener.advanced(source.isRegular() ? source.size() : 0, true);
      reportCopied();
      completed(0);
    } else if (source.isSymbolicLink()) {
      create(new Creation.SymbolicLink(source.linkTarget()), source, 0);
    } else if (!source.isRegular()) {
      create(new Creation.Special(source.type(), source.device()), source, 0);
    } else if (has(Flag.CLONE) && source.size() > 0) {
      copied(cloneData());
    } else {
      context.open(source, opening -> attempt(() -> copyData(opening).run()));
    }
  }

  private Entry cloneData() throws IOException {
    try (PendingFile file = context.to.begin(target, "", false)) {
      file.appendClone(source);
      return publish(file, attributes(source));
    }
  }

  private EntryAttributes attributes(Entry original) throws IOException {
    return shared.isPresent() ? attributesFor(original, shared.get()) : attributesFor(original);
  }

  private Entry publish(PendingFile file, EntryAttributes attributes) throws IOException {
    if (shared.isEmpty()) {
      return file.publish(attributes, replace, context.losses);
    }
    endsLinks &= !has(Flag.KEEP_LINKS);
    return file.overwrite(attributes, has(Flag.KEEP_LINKS), context.losses);
  }

  /// Reads the source and returns the step to take once it is closed.
  private Step copyData(Content.Opening opening) throws IOException {
    try (Content content = opening.open()) {
      Entry opened = content.entry();
      screen(opened, maxBytes -> read(content, maxBytes));
      context.listener.discovered(opened.size());
      Optional<ByteBuffer> data =
          shared.isPresent() ? Optional.empty() : context.contents.readSmall(content);
      if (data.isPresent()) {
        return () -> create(new Creation.Regular(data.get()), opened, data.get().limit());
      }
      Entry copy = copyLarge(content);
      return () -> copied(copy);
    }
  }

  private Entry copyLarge(Content content) throws IOException {
    Entry opened = content.entry();
    EntryAttributes attributes = attributes(opened);
    String tag = opened.size() < MIN_RESUMABLE_BYTES ? "" : opened.version();
    try (PendingFile file = context.to.begin(target, tag, has(Flag.RESUME))) {
      try {
        context.contents.copy(content, file);
        return publish(file, attributes);
      } catch (CancellationException e) {
        file.suspend(true);
        throw e;
      } catch (SkerryException e) {
        if (OUTAGES.contains(e.errorCode())) {
          file.suspend(false);
        }
        throw e;
      }
    }
  }

  private void create(Creation.Body body, Entry original, long bytes) throws IOException {
    context.create(
        new Creation(target, body, attributesFor(original), replace),
        result ->
            attempt(() -> {
              Entry copy = result.get();
              context.listener.advanced(bytes, true);
              copied(copy);
            }));
  }

  private void copied(Entry copy) throws IOException {
    reportCopied();
    if (endsLinks) {
      context.listener.linksEnded(target.path());
    }
    completed(copy.id().inode());
  }

  private void completed(long inode) throws IOException {
    if (isFirstName) {
      context.hardLinks.recordCopy(source.id(), target.path(), inode);
    }
    finish();
  }

  @Override
  void finish() {
    if (isFirstName) {
      context.scheduler.submit(context.hardLinks.release(source.id()));
    }
    super.finish();
  }
}
