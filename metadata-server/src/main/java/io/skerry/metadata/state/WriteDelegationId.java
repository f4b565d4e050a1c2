package io.skerry.metadata.state;

import io.skerry.metadata.model.session.WriteDelegation;
import java.util.Optional;

/// Refers to a write delegation, which may have ended.
public record WriteDelegationId(int namespace, long session, long id) {
  public static WriteDelegationId of(int namespace, WriteDelegation delegation) {
    return new WriteDelegationId(namespace, delegation.session(), delegation.id());
  }

  public Optional<WriteDelegation> find(StateReader state) {
    return state.writeDelegations(namespace).stream()
        .filter(it -> it.id() == id && it.session() == session)
        .findFirst();
  }
}
