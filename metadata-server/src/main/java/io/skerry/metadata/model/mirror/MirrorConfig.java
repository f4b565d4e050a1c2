package io.skerry.metadata.model.mirror;

import java.util.Collections;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// The fields of a [Mirror] that an update replaces. The names of enum constants are persisted.
///
/// @param freezeReason present exactly if the role is FROZEN
/// @param principal the principal of the mirror service
public record MirrorConfig(
    Role role,
    Optional<FreezeReason> freezeReason,
    long epoch,
    Remote peer,
    String principal,
    Settings settings,
    Optional<Request> request) {
  /// Determines who may change the namespace's files.
  public enum Role {
    PRIMARY,
    PEER,
    REPLICA,
    FROZEN,
    PROMOTING;

    public boolean isWritable() {
      return this == PRIMARY || this == PEER;
    }

    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /// Why nobody may write.
  public enum FreezeReason {
    SWITCHOVER,
    SUPERSEDED,
    RESTORED,
    RESTORED_REPLICA;

    /// Returns a phrase that follows "frozen".
    public String describe() {
      return switch (this) {
        case SWITCHOVER -> "for a switchover";
        case SUPERSEDED -> "because the other side was promoted";
        case RESTORED, RESTORED_REPLICA -> "because this cluster was restored from a backup";
      };
    }
  }

  /// The other side of the link.
  public record Remote(String cluster, String namespace, String address) {
    public String describe() {
      return "/" + namespace + (address.isEmpty() ? " in cluster " + cluster : " at " + address);
    }
  }

  /// The settings of the service.
  public record Settings(
      long version,
      boolean paused,
      long intervalMillis,
      long bytesPerSecond,
      Map<String, String> options) {
    public Settings {
      options = Collections.unmodifiableMap(new TreeMap<>(options));
    }
  }

  /// An operation that the service is asked to execute.
  public record Request(String id, Kind kind, State state, String result) {
    /// The requested operation.
    public enum Kind {
      SWITCHOVER,
      FAILBACK,
      VERIFY,
      /// Carries out or undoes a mass deletion that a two-way link is holding back.
      CONFIRM
    }

    /// Whether and how the operation has ended.
    public enum State {
      PENDING,
      SUCCEEDED,
      FAILED
    }
  }

  /// Returns the ID of a pending switchover or failback.
  public Optional<String> pendingRoleChange() {
    return request
        .filter(it -> it.state == Request.State.PENDING)
        .filter(it -> it.kind == Request.Kind.SWITCHOVER || it.kind == Request.Kind.FAILBACK)
        .map(Request::id);
  }

  /// Returns whether the namespace's files come from the other side.
  public boolean isReceiving() {
    return role == Role.REPLICA
        || role == Role.PROMOTING
        || freezeReason.equals(Optional.of(FreezeReason.RESTORED_REPLICA));
  }

  public MirrorConfig withPrincipal(String changed) {
    return new MirrorConfig(role, freezeReason, epoch, peer, changed, settings, request);
  }

  /// The roles may have changed, and the request may have been executed, after the backup.
  MirrorConfig restored() {
    FreezeReason reason = isReceiving() ? FreezeReason.RESTORED_REPLICA : FreezeReason.RESTORED;
    return role == Role.PEER
        ? this
        : new MirrorConfig(
            Role.FROZEN, Optional.of(reason), epoch, peer, principal, settings, Optional.empty());
  }
}
