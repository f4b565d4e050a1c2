package io.skerry.metadata.query;

import io.skerry.metadata.model.feed.Author;
import io.skerry.metadata.model.feed.FeedBatch;

/// Selects changes by their author and time.
///
/// @param user empty selects all
/// @param device a credential's ID or note, in any case; empty selects all
/// @param untilNanos exclusive
public record ActivityFilter(String user, String device, long sinceNanos, long untilNanos) {
  boolean selects(FeedBatch batch, FeedBatch.Cause cause) {
    return batch.timeNanos() >= sinceNanos
        && batch.timeNanos() < untilNanos
        && (user.isEmpty() || user.equals(cause.user()))
        && (device.isEmpty() || cause.author().device().filter(this::isDevice).isPresent());
  }

  private boolean isDevice(Author.Device used) {
    return device.equalsIgnoreCase(used.id()) || device.equalsIgnoreCase(used.note());
  }
}
