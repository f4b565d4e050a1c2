package io.skerry.sync;

/// What a single pass does with a mass deletion or rewrite. CONFIRM and RESTORE apply to the
/// changes that have been reported or, if there are none, to those that the pass finds.
public enum MassDeletion {
  HOLD,
  CONFIRM,
  RESTORE
}
