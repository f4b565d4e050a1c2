package io.skerry.metadata.state;

import java.util.Collections;
import java.util.Set;

/// Signals that a request had no effect and must be repeated once write delegations have ended.
public final class WriteConflictException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient Set<WriteDelegationId> delegations;

  WriteConflictException(Set<WriteDelegationId> delegations) {
    super("a write-back mount has not committed its changes yet", null, false, false);
    this.delegations = Collections.unmodifiableSet(delegations);
  }

  public Set<WriteDelegationId> delegations() {
    return delegations;
  }
}
