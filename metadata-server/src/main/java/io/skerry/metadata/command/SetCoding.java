package io.skerry.metadata.command;

import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.Coding;
import io.skerry.proto.types.ErrorCode;
import java.util.Optional;

/// Says whether chunks of a namespace that are not new any more are cut into fragments. What lies
/// in fragments already stays so until [StartRecoding]. Outcome: its id.
///
/// @param rule empty: chunks stay in copies
public record SetCoding(Caller caller, String name, Optional<Namespace.CodingRule> rule)
    implements Command {
  @Override
  public Outcome decide(Overlay state) throws RejectedException {
    Permissions.requireSuperuser(caller);
    Namespace changed = Namespaces.named(state, name).withCoding(rule);
    requirePossible(changed.policy());
    SiteRules.requireKept(state, changed.policy());
    return Namespaces.change(state, changed);
  }

  private void requirePossible(Namespace.Policy policy) throws RejectedException {
    boolean possible =
        rule.isEmpty() || rule.get().coding().suits(policy.chunkBytes(), policy.blockBytes());
    if (!possible) {
      throw new RejectedException(
          ErrorCode.INVALID_ARGUMENT,
          ("Chunks of %d bytes in blocks of %d cannot be cut into fragments: %s takes chunks of at"
                  + " least %d bytes and %d blocks, and blocks below 1 MiB")
              .formatted(
                  policy.chunkBytes(),
                  policy.blockBytes(),
                  rule.get().coding(),
                  Coding.CHUNK_BYTES_MIN,
                  rule.get().coding().data()));
    }
  }
}
