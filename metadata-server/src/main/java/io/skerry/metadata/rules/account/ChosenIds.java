package io.skerry.metadata.rules.account;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.account.DeletedAccount;
import io.skerry.metadata.model.account.LinkedAccount;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.account.UserGroup;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.FormatLevel;

/// Tells the IDs that an administrator chose from those that the cluster assigned. Only a chosen ID
/// means the same account on other machines.
public final class ChosenIds {
  /// Before [FormatLevel#RELEASE_0_2], automatic IDs follow this one, as on Unix.
  public static final int LAST_SYSTEM_ID = 999;

  /// Above the ranges of SSSD, systemd and subordinate IDs, and still positive as a signed number.
  public static final int FIRST_AUTOMATIC_ID = 2_100_000_000;

  private ChosenIds() {}

  /// Returns the number that was chosen for the account with an ID, or 0 if there is none.
  public static int of(StateReader root, boolean isGroup, int id) {
    if (root.hasFormat(FormatLevel.RELEASE_0_2)) {
      return (int) root.counter(kind(isGroup), id);
    }
    // The earlier format does not say, but its counters have passed every automatic ID.
    long last =
        Math.max(
            root.counter(Counter.Kind.UID, 0), isGroup ? root.counter(Counter.Kind.GID, 0) : 0);
    String cluster = root.clusterIdentity().cluster();
    boolean imported =
        root.get(LinkedAccount.key(isGroup, id)).filter(it -> !it.hasHome(cluster)).isPresent();
    return imported || (id > LAST_SYSTEM_ID && id <= last) ? 0 : id;
  }

  /// Records the result of [#of], if the format allows it.
  public static void set(Overlay root, boolean isGroup, int id, int chosen) {
    if (root.hasFormat(FormatLevel.RELEASE_0_2) && of(root, isGroup, id) != chosen) {
      if (chosen == 0) {
        root.delete(Counter.key(kind(isGroup), id));
      } else {
        root.put(new Counter(kind(isGroup), id, chosen));
      }
    }
  }

  /// Records the chosen IDs and moves the counters to the automatic range. Must precede the change
  /// of the cluster's level to [FormatLevel#RELEASE_0_2].
  public static void upgrade(Overlay root) {
    root.scanAll(User.all()).forEach(it -> keep(root, false, it.uid()));
    root.scanAll(DeletedAccount.users()).forEach(it -> keep(root, false, it.id()));
    root.scanAll(UserGroup.all()).forEach(it -> keep(root, true, it.gid()));
    root.put(new Counter(Counter.Kind.UID, 0, FIRST_AUTOMATIC_ID - 1));
    root.put(new Counter(Counter.Kind.GID, 0, FIRST_AUTOMATIC_ID - 1));
  }

  private static void keep(Overlay root, boolean isGroup, int id) {
    if (of(root, isGroup, id) != 0) {
      root.put(new Counter(kind(isGroup), id, id));
    }
  }

  private static Counter.Kind kind(boolean isGroup) {
    return isGroup ? Counter.Kind.CHOSEN_GID : Counter.Kind.CHOSEN_UID;
  }
}
