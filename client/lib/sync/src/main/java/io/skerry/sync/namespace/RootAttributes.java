package io.skerry.sync.namespace;

import io.skerry.client.ChangeFeed;
import io.skerry.client.FileStatus;
import io.skerry.client.error.SkerryException;
import io.skerry.sync.SyncListener;
import io.skerry.sync.internal.cluster.ClusterErrors;
import io.skerry.sync.internal.endpoint.Attributes;
import io.skerry.sync.internal.endpoint.PosixMetadata;
import io.skerry.sync.internal.plan.AttributeMerge;
import io.skerry.sync.internal.state.Database;
import io.skerry.sync.internal.state.SyncState;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Synchronizes the owners, permissions and extended attributes of two namespace roots, which are
/// not entries of their trees. Not thread-safe.
final class RootAttributes {
  private static final String GROUP = "root";

  private final MirrorSide first;
  private final MirrorSide second;
  private final SyncState state;
  private final SyncListener listener;
  private final Map<String, String> agreed = new HashMap<>();

  RootAttributes(MirrorSide first, MirrorSide second, SyncState state, SyncListener listener) {
    this.first = first;
    this.second = second;
    this.state = state;
    this.listener = listener;
  }

  /// Makes the roots equal.
  ///
  /// @throws IOException if that fails, in which case no file may be copied
  void reconcile() throws IOException {
    try {
      if (agreed.isEmpty()) {
        agreed.putAll(state.properties(GROUP));
      }
    } catch (Database.CorruptException e) {
      state.replaceDamaged();
    }
    try {
      Attributes one = read(first);
      Attributes two = read(second);
      if (one.equals(two) && base().equals(Optional.of(one))) {
        return;
      }
      Optional<Attributes> base =
          includes(first, "first") && includes(second, "second") ? base() : Optional.empty();
      Attributes wanted =
          base.isPresent() ? AttributeMerge.merge(base.get(), two, one) : withoutBase(one, two);
      write(second, two, wanted);
      write(first, one, wanted);
      agreed.putAll(
          Map.of(
              "first",
              cursor(first),
              "second",
              cursor(second),
              "mode",
              "" + wanted.mode(),
              "extended",
              wanted.extended()));
      store();
    } catch (SkerryException e) {
      throw ClusterErrors.ofRoot(e);
    }
  }

  /// Stores the agreed attributes unless the state has them. A pass may have cleared it.
  void store() throws IOException {
    if (!state.properties(GROUP).equals(agreed)) {
      state.update(() -> {
        for (Map.Entry<String, String> property : agreed.entrySet()) {
          state.setProperty(GROUP, property.getKey(), property.getValue());
        }
      });
    }
  }

  private Optional<Attributes> base() {
    return Optional.ofNullable(agreed.get("extended"))
        .map(it -> new Attributes(Integer.parseInt(agreed.getOrDefault("mode", "0")), 0, it));
  }

  /// An empty namespace takes the other's attributes. Of two, one that was given to a user
  /// prevails.
  private Attributes withoutBase(Attributes one, Attributes two) throws IOException {
    boolean firstEmpty = isEmpty(first);
    if (isEmpty(second)) {
      return firstEmpty && stat(first).uid() == 0 && stat(second).uid() != 0 ? two : one;
    }
    if (firstEmpty) {
      return two;
    }
    if (one.differsInOwner(two)) {
      throw new IOException(
          "/%s belongs to %s and its peer /%s to %s; give both the same owner with `skerry chown`"
              .formatted(
                  first.namespace(),
                  stat(first).owner(),
                  second.namespace(),
                  stat(second).owner()));
    }
    return AttributeMerge.intersection(two, one);
  }

  private static boolean isEmpty(MirrorSide side) throws SkerryException {
    return !side.client().files().list(TreeView.live(side).confined("")).iterator().hasNext();
  }

  private static FileStatus stat(MirrorSide side) throws SkerryException {
    return side.client().files().stat(TreeView.live(side).confined(""));
  }

  private static Attributes read(MirrorSide side) throws SkerryException {
    return TreeView.live(side).attributes(stat(side));
  }

  /// Returns whether a side has not been restored or rolled back to before the last agreement.
  private boolean includes(MirrorSide side, String key) throws SkerryException {
    String cursor = agreed.get(key);
    try (ChangeFeed feed = side.client().files().watch("/" + side.namespace())) {
      return cursor != null && feed.includes(cursor);
    }
  }

  private static String cursor(MirrorSide side) throws SkerryException {
    try (ChangeFeed feed = side.client().files().watch("/" + side.namespace())) {
      return feed.cursor();
    }
  }

  private void write(MirrorSide side, Attributes current, Attributes wanted)
      throws SkerryException {
    if (current.equals(wanted)) {
      return;
    }
    String root = "/" + side.namespace();
    PosixMetadata metadata = wanted.metadata();
    Optional<SkerryException> failure =
        side.client()
            .files()
            .attributes()
            .setAll(
                List.of(
                    Map.entry(
                        root,
                        side.accounts().fromCommon(metadata.toEntryAttributes(wanted.mode())))))
            .get(0);
    if (failure.isPresent()) {
      throw failure.get();
    }
    FileStatus now = stat(side);
    listener.notice(
        "%s: set to owner %s:%s and mode %04o, to match its peer"
            .formatted(root, now.owner(), now.group(), wanted.mode()));
  }
}
