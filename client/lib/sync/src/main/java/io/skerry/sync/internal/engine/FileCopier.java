package io.skerry.sync.internal.engine;

import io.skerry.sync.Side;
import io.skerry.sync.internal.endpoint.Chunker;
import io.skerry.sync.internal.endpoint.Digest;
import io.skerry.sync.internal.endpoint.Endpoint;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.Layout;
import io.skerry.sync.internal.endpoint.Operation;
import io.skerry.sync.internal.endpoint.Outcome;
import io.skerry.sync.internal.endpoint.PieceIndex;
import io.skerry.sync.internal.endpoint.Sink;
import io.skerry.sync.internal.endpoint.Source;
import io.skerry.sync.internal.endpoint.Sources;
import io.skerry.sync.internal.endpoint.StaleEntryException;
import io.skerry.sync.internal.engine.access.AccessResolver;
import io.skerry.sync.internal.engine.pair.ContentHasher;
import io.skerry.sync.internal.engine.pair.PairContext;
import io.skerry.sync.internal.engine.pair.PassTracker;
import io.skerry.sync.internal.plan.Delta;
import io.skerry.sync.internal.plan.Move;
import io.skerry.sync.internal.plan.Step;
import io.skerry.sync.internal.state.AgreedContent;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/// Copies files, sending only the ranges that the target does not have. Thread-safe.
final class FileCopier {
  /// Files up to this size are sent whole, many per request, unless they are duplicates.
  static final int SMALL_BYTES = 256 << 10;

  /// The same for a file that has no holes and no previous version with which to share data.
  static final int SMALL_NEW_BYTES = 1 << 20;

  /// For a smaller duplicate, the requests to share its data would exceed the data itself.
  private static final int MIN_DUPLICATE_BYTES = 1024;

  private final PairContext pair;
  private final PassTracker tracker;
  private final ContentHasher reader;
  private final Journal journal;
  private final AccessResolver access;

  /// A step that is ready to be applied in a batch.
  record Ready(Journal.Prepared change, Operation.Action action) {}

  /// A file of the target whose content is in the base.
  ///
  /// @param layout its layout on the source side
  /// @param pieces its pieces, if the target is a hashing endpoint
  private record Basis(String path, Entry entry, Layout layout, PieceIndex pieces) {}

  /// Appends the rest of a file to a sink, and returns the file's layout on the source side.
  private interface Transfer {
    Layout appendTo(Sink sink) throws IOException;
  }

  FileCopier(
      PairContext pair,
      PassTracker tracker,
      ContentHasher reader,
      Journal journal,
      AccessResolver access) {
    this.access = access;
    this.pair = pair;
    this.tracker = tracker;
    this.reader = reader;
    this.journal = journal;
  }

  /// Returns whether the file of a step may be sent in a batch.
  static boolean isSmall(Step step) {
    return step.source().size() <= (step.expected().isFile() ? SMALL_BYTES : SMALL_NEW_BYTES);
  }

  /// Returns the conflict copy of what a step overwrites in the cluster.
  private Optional<String> keptAs(Step step) {
    return Optional.ofNullable(tracker.remoteCopies().get(step.path()))
        .filter(copy -> step.target() == Side.REMOTE);
  }

  private static boolean needsHoles(Entry entry, Layout layout) {
    return entry.size() > SMALL_BYTES
        && layout.segments().stream().anyMatch(it -> it.object().equals(Layout.ZEROS));
  }

  /// Reads a small file for a batch, or else copies the file and returns empty.
  Optional<Ready> prepareOrCopy(Step planned, Sources sources) throws IOException {
    Side side = planned.target().other();
    try (Source source = sources.open(planned.path(), planned.source())) {
      Entry entry = source.newer().orElse(planned.source());
      Step step = new Step(planned.kind(), planned.target(), planned.item().with(side, entry));
      boolean small = isSmall(step);
      byte[] bytes = null;
      Layout layout = source.layout().orElse(null);
      if (layout == null && !small && sendWhileHashing(step, source)) {
        return Optional.empty();
      }
      if (layout == null) {
        bytes = small ? ContentHasher.readAll(source, step.path(), entry) : null;
        layout =
            bytes != null ? Chunker.split(bytes) : reader.hash(side, step.path(), entry).layout();
      }
      Optional<Basis> duplicate = findDuplicate(step, layout);
      if (!small
          || duplicate.isPresent()
          || needsHoles(entry, layout)
          || keptAs(step).isPresent()) {
        copy(step, source, layout, duplicate.isPresent() ? duplicate.get() : previousVersion(step));
        return Optional.empty();
      }
      tracker.transfer(step.target(), entry.size());
      if (bytes == null) {
        bytes = ContentHasher.readAll(source, step.path(), entry);
      }
      tracker.advance(0, entry.size());
      Layout pieces = pair.on(side).isHashing() ? layout : Chunker.split(bytes);
      AgreedContent content =
          AgreedContent.NONE.with(side, layout).withText(reader.text(step.item(), bytes));
      return Optional.of(
          new Ready(
              new Journal.Prepared(step, pieces.fingerprint(), content),
              new Operation.Write(ByteBuffer.wrap(bytes), access.attributes(step), pieces)));
    }
  }

  /// Writes the source of a step to its target without giving it a name. A directory must be
  /// removed before a file can take its place, so this is the only way to learn that the file will
  /// fit.
  void checkStorable(Step step) throws IOException {
    String scratch = pair.aside(new Move(step.target(), step.item(), step.item())).to().path();
    try (Source source = pair.on(step.target().other()).open(step.path(), step.source());
        Sink sink = pair.on(step.target()).create(scratch, Entry.ABSENT, step.attributes(), "")) {
      reader.stream(
          source,
          step.path(),
          0,
          step.source().size(),
          (bytes, count) -> {
            tracker.transfer(step.target(), count);
            sink.write(bytes, 0, count);
          });
      sink.finish();
      sink.layout();
    }
  }

  /// Only whole files are matched: sharing part of another file could expose the rest of it.
  private Optional<Basis> findDuplicate(Step step, Layout layout) throws IOException {
    if (step.source().size() < MIN_DUPLICATE_BYTES) {
      return Optional.empty();
    }
    Side side = step.target().other();
    for (String path : pair.state().pathsWith(side, layout)) {
      Entry agreed = pair.state().base(path).on(step.target());
      try {
        // The stat comes last: it fails if another thread has replaced the file since the first
        // read.
        AgreedContent content = pair.state().content(path);
        if (content.on(side).equals(layout)
            && pair.on(step.target()).stat(path).sameVersion(agreed)
            && agreed.isFile()) {
          return Optional.of(basis(step.target(), path, agreed, content));
        }
      } catch (IOException e) {
        pair.describe(path, e);
      }
    }
    return Optional.empty();
  }

  private Basis previousVersion(Step step) throws IOException {
    boolean usable = step.expected().isFile() && !step.item().changed(step.target());
    AgreedContent content = usable ? pair.state().content(step.path()) : AgreedContent.NONE;
    return basis(step.target(), step.path(), step.expected(), content);
  }

  private Basis basis(Side target, String path, Entry entry, AgreedContent content) {
    Layout pieces = content.on(target);
    boolean current = pair.on(target).isHashing() && pieces.fingerprint().equals(entry.digest());
    return new Basis(
        path,
        entry,
        content.on(target.other()),
        current ? new PieceIndex(pieces) : PieceIndex.EMPTY);
  }

  /// Copies a file in one pass, or returns false if it must be hashed first: the target may have
  /// some of its content, or only the digest could tell whether a resumed transfer has the same.
  private boolean sendWhileHashing(Step step, Source source) throws IOException {
    Side side = step.target().other();
    Entry entry = step.source();
    Optional<String> tag = source.identity();
    if (tag.isEmpty()
        || reader.cached(side, step.path(), entry).isPresent()
        || previousVersion(step).layout().size() > 0
        || pair.state().hasLayoutOfSize(side, entry.size())) {
      return false;
    }
    copy(
        step,
        source,
        tag.get(),
        sink -> reader.hash(side, step.path(), entry, source, sender(step, sink)).layout());
    return true;
  }

  private Chunker.PieceConsumer sender(Step step, Sink sink) {
    return (piece, offset, bytes, index) -> {
      long missing = offset + piece.length() - sink.position();
      if (missing <= 0) {
        return;
      }
      if (piece.object().equals(Layout.ZEROS)) {
        sink.skip(missing);
      } else {
        tracker.transfer(step.target(), missing);
        sink.write(bytes, index + (int) (piece.length() - missing), (int) missing);
      }
      tracker.advance(0, missing);
    };
  }

  private void copy(Step step, Source source, Layout layout, Basis basis) throws IOException {
    Entry entry = step.source();
    copy(
        step,
        source,
        source.identity().orElse(layout.fingerprint() + "-" + entry.id() + "-" + entry.stamp()),
        sink -> {
          for (Delta.Range range : Delta.between(basis.layout(), layout)) {
            append(step, source, sink, basis, range);
          }
          return layout;
        });
  }

  private void copy(Step step, Source source, String tag, Transfer transfer) throws IOException {
    Side side = step.target().other();
    Endpoint target = pair.on(step.target());
    Optional<String> kept = keptAs(step);
    try (Sink sink =
        target.create(
            step.path(),
            step.expected(),
            access.attributes(step),
            tag + kept.map(it -> "-" + it.hashCode()).orElse(""))) {
      // A rollback that takes the conflict copy away from now on also takes the staged file.
      if (kept.isPresent() && !target.stat(kept.get()).isPresent()) {
        tracker.remoteCopies().remove(step.path());
        throw new StaleEntryException(step.path());
      }
      tracker.advance(0, sink.position());
      Layout layout = transfer.appendTo(sink);
      Digest digest = step.source().digest();
      if (digest == null && pair.on(side).isHashing()) {
        digest = layout.fingerprint();
      }
      source.verify();
      if (sink.position() != step.source().size()) {
        throw new IOException(
            "copied " + sink.position() + " of " + step.source().size() + " bytes");
      }
      digest = sink.finish().orElse(digest);
      if (!pair.on(side).isHashing() && !target.isHashing() && digest == null) {
        // Nothing has read the whole file. The target's layout identifies this version instead.
        digest = sink.layout().orElse(layout).fingerprint();
      }
      AgreedContent content = AgreedContent.NONE.with(side, layout);
      journal.begin(List.of(new Journal.Prepared(step, digest, content)));
      Outcome.Applied applied = sink.commit();
      content =
          content.withText(
              reader.readText(step.item(), side == Side.LOCAL ? step.source() : applied.entry()));
      journal.finish(List.of(new Journal.Prepared(step, digest, content)), List.of(applied));
    } catch (StaleEntryException e) {
      journal.abandon(step);
      throw e;
    }
  }

  private void append(Step step, Source source, Sink sink, Basis basis, Delta.Range range)
      throws IOException {
    long resumed = sink.position() - range.position();
    long length = range.length() - resumed;
    if (length <= 0) {
      return;
    }
    if (range.origin() == Delta.Origin.ZEROS) {
      sink.skip(length);
      tracker.advance(0, length);
    } else if (range.origin() == Delta.Origin.BASIS
        && sink.reuse(
            basis.path(), basis.entry(), basis.pieces(), range.from() + resumed, length)) {
      tracker.advance(0, length);
    } else {
      reader.stream(
          source,
          step.path(),
          sink.position(),
          length,
          (bytes, count) -> {
            tracker.transfer(step.target(), count);
            sink.write(bytes, 0, count);
            tracker.advance(0, count);
          });
    }
  }
}
