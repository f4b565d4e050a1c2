package io.skerry.metadata.health;

import io.skerry.metadata.model.feed.FeedBatch;
import io.skerry.metadata.model.feed.FeedBatch.Event;
import io.skerry.proto.types.InodeId;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/// What one writer has recently done to one file. Times are [#NEVER] until it happens. Not
/// thread-safe.
final class FileTrace {
  static final long NEVER = Long.MAX_VALUE;

  /// A large file is saved in several commits, of which the first matters.
  private static final int MAX_REPLACED = 16;

  final MassRewrite.Writer writer;
  final InodeId inode;

  /// When each data version was overwritten or removed.
  final NavigableMap<Long, Long> replacedNanos = new TreeMap<>();

  String directory = "";
  String name = "";
  long size;
  long lastEvent;
  long lastNanos;
  long createdNanos = NEVER;

  /// When its name got a further extension.
  long suffixedNanos = NEVER;

  boolean removed;

  /// The file that took its name.
  Optional<FileTrace> successor = Optional.empty();

  /// Whether it held ciphertext after the last event, if that has been looked up.
  Optional<Boolean> encrypted = Optional.empty();

  /// Whether it has been recognized as rewritten since the last event.
  boolean counted;

  FileTrace(MassRewrite.Writer writer, InodeId inode) {
    this.writer = writer;
    this.inode = inode;
  }

  /// @param parent the path of the event's directory
  void add(FeedBatch batch, long number, String parent) {
    Event event = batch.event(number);
    directory = parent;
    name = event.location().name();
    size = event.subject().size();
    lastEvent = number;
    lastNanos = batch.timeNanos();
    removed = event.kind() == FeedBatch.Kind.REMOVED;
    successor = Optional.empty();
    encrypted = Optional.empty();
    counted = false;
    if (event.kind() == FeedBatch.Kind.CREATED) {
      createdNanos = lastNanos;
    } else if (event.from().exists() && name.startsWith(event.from().name() + '.')) {
      suffixedNanos = lastNanos;
    } else if (event.prior().version() != 0 && !event.prior().empty()) {
      replacedNanos.putIfAbsent(event.prior().version(), lastNanos);
      if (replacedNanos.size() > MAX_REPLACED) {
        replacedNanos.pollFirstEntry();
      }
    }
  }
}
