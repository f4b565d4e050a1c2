package io.skerry.sync.replica;

import io.skerry.sync.ConflictPolicy;
import java.util.Optional;
import java.util.function.Function;

/// The settings of a replica. They may differ each time it is opened. Immutable.
///
/// @param listener receives changes and conflicts. Without one, no events are queued.
/// @param conflicts returns the policy for a path; called from background threads
/// @param device labels this replica's conflict copies: up to 32 ASCII letters, digits and hyphens.
///   If empty, a random name is chosen once and stored.
/// @param bytesPerSecond limit on file content in both directions together; 0 for none
public record ReplicaOptions(
    Optional<ReplicaListener> listener,
    Function<String, ConflictPolicy> conflicts,
    String device,
    long bytesPerSecond) {
  /// @throws IllegalArgumentException if the device name is invalid or the limit is negative
  public ReplicaOptions {
    if (!device.matches("[A-Za-z0-9-]{0,32}")) {
      throw new IllegalArgumentException(
          "a device name has up to 32 letters, digits and hyphens: '" + device + "'");
    }
    if (bytesPerSecond < 0) {
      throw new IllegalArgumentException("the bandwidth limit must not be negative");
    }
  }

  /// Returns settings without a listener or a limit that keep both versions in a conflict.
  public static ReplicaOptions defaults() {
    return new ReplicaOptions(Optional.empty(), path -> ConflictPolicy.KEEP_BOTH, "", 0);
  }

  /// Returns a copy with another listener.
  public ReplicaOptions withListener(ReplicaListener value) {
    return new ReplicaOptions(Optional.of(value), conflicts, device, bytesPerSecond);
  }

  /// Returns a copy with other conflict policies.
  public ReplicaOptions withConflicts(Function<String, ConflictPolicy> value) {
    return new ReplicaOptions(listener, value, device, bytesPerSecond);
  }

  /// Returns a copy with another device name.
  public ReplicaOptions withDevice(String value) {
    return new ReplicaOptions(listener, conflicts, value, bytesPerSecond);
  }

  /// Returns a copy with another bandwidth limit.
  public ReplicaOptions withBytesPerSecond(long value) {
    return new ReplicaOptions(listener, conflicts, device, value);
  }
}
