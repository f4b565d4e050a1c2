package io.skerry.sync.internal.cluster;

import io.skerry.client.ActivityEntry;
import io.skerry.client.ActivityFilter;
import io.skerry.client.ChangeAuthor;
import io.skerry.client.FileActivity;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ActivityAction;
import io.skerry.proto.types.ShellCommand;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Finds in the activity who last changed some files, and when the first of those changes began.
/// Reads from the newest change backwards.
final class UndoAdvice {
  private static final int PAGE_ENTRIES = 4_096;
  private static final int MAX_PAGES = 256;
  private static final int MAX_CREDENTIALS = 3;

  /// A change that precedes the next one by more is unrelated.
  private static final Duration MAX_GAP = Duration.ofHours(1);

  /// The files whose latest change has not been found yet.
  private final Set<String> unseen = new HashSet<>();

  /// The files whose latest write may have followed their creation or truncation.
  private final Set<String> written = new HashSet<>();

  /// The files that the credential has changed.
  private final Set<String> covered = new HashSet<>();

  private Instant since;

  private UndoAdvice(Instant since) {
    this.since = since;
  }

  /// See `Endpoint.undoCommand`. Joins one command for each credential.
  static Optional<String> command(FileActivity activity, String root, List<String> paths)
      throws SkerryException {
    Set<String> commands = new LinkedHashSet<>();
    Set<String> remaining = new LinkedHashSet<>(paths);
    for (int i = 0; i < MAX_CREDENTIALS && !remaining.isEmpty(); i++) {
      next(activity, root, remaining).ifPresent(commands::add);
    }
    return Optional.of(String.join("; ", commands)).filter(it -> !it.isEmpty());
  }

  /// Returns the command for the author of the first path, and removes the paths that it covers.
  private static Optional<String> next(FileActivity activity, String root, Set<String> paths)
      throws SkerryException {
    String first = paths.iterator().next();
    ActivityEntry last =
        activity.list(root + '/' + first, ActivityFilter.ALL, 0, 8).entries().stream()
            .filter(it -> it.action() != ActivityAction.PERMISSIONS)
            .findFirst()
            .filter(it -> !it.undo() && it.path().endsWith('/' + first))
            .orElse(null);
    if (last == null) {
      paths.remove(first);
      return Optional.empty();
    }
    // The root may have been reached through a symbolic link.
    String prefix = last.path().substring(0, last.path().length() - first.length());
    UndoAdvice search = new UndoAdvice(last.time());
    paths.forEach(path -> search.unseen.add(prefix + path));
    String user = last.author().user();
    Optional<String> device = last.author().device().map(ChangeAuthor.Device::id);
    search.read(activity, root, ActivityFilter.ALL.byUser(user).byDevice(device.orElse("")));
    paths.removeIf(path -> path.equals(first) || search.covered.contains(prefix + path));
    List<ShellCommand> option =
        device.stream().map(id -> ShellCommand.of("--device %s", id)).toList();
    return Optional.of(
        ShellCommand.of("skerry undo %s --user %s %s --since %s", root, user, option, search.since)
            .toString());
  }

  private void read(FileActivity activity, String root, ActivityFilter filter)
      throws SkerryException {
    long position = 0;
    for (int pages = 0; pages < MAX_PAGES; pages++) {
      FileActivity.Page page = activity.list(root, filter, position, PAGE_ENTRIES);
      for (ActivityEntry entry : page.entries()) {
        if (entry.time().isBefore(since.minus(MAX_GAP))) {
          return;
        }
        add(entry);
      }
      position = page.next();
      if (position == 0) {
        return;
      }
    }
  }

  private void add(ActivityEntry entry) {
    if (entry.action() == ActivityAction.PERMISSIONS) {
      return;
    }
    boolean related;
    if (unseen.remove(entry.path())) {
      related = true;
      entry.from().ifPresentOrElse(unseen::add, () -> written.add(entry.path()));
    } else {
      boolean emptied = written.remove(entry.path()) && entry.size() == 0;
      related = entry.from().filter(unseen::remove).isPresent() || emptied;
    }
    if (related) {
      covered.add(entry.path());
      entry.from().ifPresent(covered::add);
    }
    if (related && entry.time().isBefore(since)) {
      since = entry.time();
    }
  }
}
