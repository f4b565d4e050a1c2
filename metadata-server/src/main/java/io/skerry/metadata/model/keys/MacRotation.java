package io.skerry.metadata.model.keys;

import io.skerry.metadata.model.EnumNumbers;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.Table;
import java.util.List;

/// The state of the latest rotation of the MAC secret. Absent until the first.
///
/// @param sinceMillis when the phase began
/// @param overlapMillis duration of the overlap phase; 0 if the retirement was forced
/// @param successionProofs in hex, oldest first. Each proves to a holder of an earlier secret that
///   the secret has a successor.
public record MacRotation(
    Phase phase, long sinceMillis, long overlapMillis, List<String> successionProofs)
    implements Row {
  public static final MacRotation NONE = new MacRotation(Phase.DONE, 0, 0, List.of());

  /// The phases of a rotation. The numbers are persisted.
  public enum Phase {
    /// Both secrets are accepted; the previous one signs.
    DISTRIBUTING(1),
    /// Both secrets are accepted; the new one signs.
    OVERLAP(2),
    /// The previous secret has been deleted.
    DONE(3);

    private final int number;

    Phase(int number) {
      this.number = number;
    }

    public int number() {
      return number;
    }

    public static Phase ofNumber(int number) {
      return EnumNumbers.find(values(), Phase::number, number, "rotation phase");
    }
  }

  public MacRotation {
    successionProofs = List.copyOf(successionProofs);
  }

  public static RowKey<MacRotation> singletonKey() {
    return new RowKey<>(Table.MAC_ROTATION, new byte[0]);
  }

  @Override
  public RowKey<MacRotation> key() {
    return singletonKey();
  }

  public MacRotation enter(Phase next, long nowMillis) {
    return new MacRotation(next, nowMillis, overlapMillis, successionProofs);
  }

  public boolean isRunning() {
    return phase != Phase.DONE;
  }

  /// Returns the end of the overlap, or 0 in other phases.
  public long retiresAtMillis() {
    return phase == Phase.OVERLAP ? sinceMillis + overlapMillis : 0;
  }
}
