package io.skerry.sync.internal.engine.pair;

/// Whether a pass changes anything, and what it does with held changes.
public enum PassMode {
  /// A pass whose report the user may not see.
  UNATTENDED,
  /// A pass whose report the user sees.
  ATTENDED,
  DRY_RUN,
  /// Carries out the reported deletions and uploads the reported exposed files.
  CONFIRM,
  /// Undoes the reported deletions.
  RESTORE,
  /// Carries out the reported deletions or, if there are none, those that the pass finds.
  CONFIRM_IN_ADVANCE,
  RESTORE_IN_ADVANCE;

  public boolean decides() {
    return this == CONFIRM || this == RESTORE || decidesInAdvance();
  }

  public boolean decidesInAdvance() {
    return this == CONFIRM_IN_ADVANCE || this == RESTORE_IN_ADVANCE;
  }

  public boolean restores() {
    return this == RESTORE || this == RESTORE_IN_ADVANCE;
  }
}
