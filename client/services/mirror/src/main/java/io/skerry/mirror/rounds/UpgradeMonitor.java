package io.skerry.mirror.rounds;

import io.skerry.client.EntrySharing;
import io.skerry.client.error.SkerryException;
import io.skerry.mirror.link.Link;
import io.skerry.mirror.link.Stopwatch;
import io.skerry.proto.types.FormatLevel;
import io.skerry.sync.Side;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Notices when a side has finalized its upgrade from 0.1.0, or has converted its share links. A
/// round then has sharing to copy, although no file has changed. One thread polls; any thread may
/// call the other methods.
public final class UpgradeMonitor {
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);

  private final Link link;
  private final Stopwatch sincePoll = new Stopwatch();

  /// For each side, whether its links are bound; empty if it is not finalized.
  private List<Optional<Boolean>> known = List.of();

  private volatile boolean changed;

  UpgradeMonitor(Link link) {
    this.link = link;
  }

  /// Sends no request once both sides are up to date.
  void poll() throws SkerryException {
    if (!known.isEmpty()
        && (known.stream().allMatch(it -> it.orElse(false)) || !sincePoll.exceeds(POLL_INTERVAL))) {
      return;
    }
    sincePoll.restart();
    List<Optional<Boolean>> now = new ArrayList<>();
    for (Side side : Side.values()) {
      now.add(link.on(side).tree().rootSharing().map(EntrySharing::linksBound));
    }
    if (!known.isEmpty() && !known.equals(now)) {
      changed = true;
    }
    known = now;
  }

  /// Refuses to make a side the primary that would lose the other's shares and share links.
  public static void requireNoLoss(Link link, Side source) throws IOException {
    if (link.on(source.other()).tree().rootSharing().isEmpty()
        && link.on(source).tree().rootSharing().isPresent()) {
      throw new IOException(
          FormatLevel.notFinalized(
              "Keeping shares and share links at " + link.rows().site(source.other())));
    }
  }

  boolean hasChanges() {
    return changed;
  }

  void roundStarted() {
    changed = false;
  }
}
