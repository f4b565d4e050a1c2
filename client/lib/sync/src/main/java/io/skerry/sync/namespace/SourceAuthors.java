package io.skerry.sync.namespace;

import static java.util.Objects.requireNonNull;

import io.skerry.client.ActivityEntry;
import io.skerry.client.ActivityFilter;
import io.skerry.client.FileActivity;
import io.skerry.client.FileSystem;
import io.skerry.client.PosixUser;
import io.skerry.client.SnapshotStatus;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ActivityAction;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.PosixId;
import io.skerry.proto.types.Role;
import io.skerry.sync.internal.endpoint.TreePath;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Makes the deletions and renames of a round in the name of the users who made them at the source,
/// for the target's activity. Others count as the link's own. Thread-safe.
final class SourceAuthors {
  private static final int MAX_PATHS = 100_000;
  private static final int PAGE = 4_096;

  private final RoundContext round;
  private final String snapshot;
  private final boolean supported;
  private final Map<String, FileSystem> views = new HashMap<>();

  /// By the path that an entry has left or got, relative to the namespace.
  private @Nullable Map<String, String> users;

  /// @param snapshot the one that the round copies
  /// @param supported false for a target that would take this for an impersonation
  SourceAuthors(RoundContext round, String snapshot, boolean supported) {
    this.round = round;
    this.snapshot = snapshot;
    this.supported = supported;
  }

  /// Returns the target's files, for deleting or renaming the entry at a path.
  synchronized FileSystem of(String path) throws SkerryException {
    if (users == null) {
      users =
          supported && round.common().isPresent() && isMirror()
              ? read(round.common().get().name())
              : Map.of();
    }
    for (String at = path; !at.isEmpty(); at = TreePath.parent(at)) {
      String user = users.get(at);
      if (user != null) {
        if (!views.containsKey(user)) {
          views.put(user, view(user));
        }
        return requireNonNull(views.get(user));
      }
    }
    return round.target().files();
  }

  /// Any other caller would lose its rights.
  private boolean isMirror() throws SkerryException {
    return round
        .target()
        .side()
        .client()
        .cluster()
        .whoAmI()
        .role()
        .equals(Optional.of(Role.MIRROR));
  }

  private Map<String, String> read(String common) throws SkerryException {
    FileSystem source = round.source().files();
    String root = '/' + round.source().side().namespace();
    ActivityFilter period = ActivityFilter.ALL;
    for (SnapshotStatus it : source.snapshots().list(root)) {
      period = it.name().equals(common) ? period.since(it.created()) : period;
      period = it.name().equals(snapshot) ? period.until(it.created()) : period;
    }
    Map<String, String> found = new HashMap<>();
    try {
      long position = 0;
      do {
        FileActivity.Page page = source.activity().list(root, period, position, PAGE);
        for (ActivityEntry entry : page.entries()) {
          if (entry.action() == ActivityAction.DELETED
              || entry.action() == ActivityAction.RENAMED) {
            Stream.concat(Stream.of(entry.path()), entry.from().stream())
                .forEach(it ->
                    found.putIfAbsent(it.substring(root.length() + 1), entry.author().user()));
          }
        }
        position = page.next();
      } while (position != 0 && found.size() < MAX_PATHS);
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.NOT_SUPPORTED && e.errorCode() != ErrorCode.ROLE_REFUSED) {
        throw e;
      }
    }
    return found;
  }

  private FileSystem view(String user) throws SkerryException {
    FileSystem files = round.target().files();
    try {
      String common = round.source().side().accounts().toCommon(false, user, OptionalInt.empty());
      OptionalInt uid = PosixId.parse(round.target().side().accounts().fromCommon(false, common));
      return uid.isPresent()
          ? files.impersonate(new PosixUser(uid.getAsInt(), 0, List.of()))
          : files;
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.STALE) {
        throw e;
      }
      return files; // The account has been deleted.
    }
  }
}
