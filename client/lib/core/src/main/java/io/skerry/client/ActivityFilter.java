package io.skerry.client;

import java.time.Instant;
import java.util.Optional;

/// Selects changes by their author and by the server's time. Immutable.
///
/// @param user a user's name; empty selects all
/// @param device the ID or note of a device, key, token or browser session; empty selects all
/// @param until exclusive
public record ActivityFilter(
    String user, String device, Optional<Instant> since, Optional<Instant> until) {
  /// Selects every change.
  public static final ActivityFilter ALL =
      new ActivityFilter("", "", Optional.empty(), Optional.empty());

  /// Returns a copy that selects only this user's changes.
  public ActivityFilter byUser(String name) {
    return new ActivityFilter(name, device, since, until);
  }

  /// Returns a copy that selects only the changes made with this credential.
  public ActivityFilter byDevice(String idOrNote) {
    return new ActivityFilter(user, idOrNote, since, until);
  }

  /// Returns a copy that selects no change before this time.
  public ActivityFilter since(Instant start) {
    return new ActivityFilter(user, device, Optional.of(start), until);
  }

  /// Returns a copy that selects only changes before this time.
  public ActivityFilter until(Instant end) {
    return new ActivityFilter(user, device, since, Optional.of(end));
  }
}
