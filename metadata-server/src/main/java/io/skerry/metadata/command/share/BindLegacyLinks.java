package io.skerry.metadata.command.share;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.model.chunk.ShareIndex;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.Sharing;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.conversion.ShareConversion;
import io.skerry.metadata.rules.permission.LinkScope;
import io.skerry.metadata.rules.permission.Privacy;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.TokenScope;
import java.util.ArrayList;
import java.util.List;

/// Records share links of format level 1 in the inodes that they publish now. A link whose target
/// is missing is not recorded, and so ends. Idempotent.
///
/// @param last whether these are the namespace's last links, after which names no longer count
public record BindLegacyLinks(long nowNanos, int namespace, List<Target> links, boolean last)
    implements Command {
  /// Maximum number of links per command.
  public static final int MAX_LINKS = 256;

  /// A link and the scope of its credential.
  public record Target(LinkScope link, TokenScope scope) {
    public static Target of(Credential link) {
      return new Target(new LinkScope(link.id(), link.link().file()), link.terms().scope());
    }

    /// Returns whether the link has a target that does not record it.
    public boolean isPending(StateReader state, int namespace) {
      var bindings = ShareIndex.of(namespace, ShareIndex.Kind.LINK, Sharing.Link.idOf(link.id()));
      return state.scan(bindings, 1).isEmpty() && link.target(state, namespace, scope).isPresent();
    }
  }

  @Override
  public Outcome execute(Overlay state) {
    if (state
        .get(Namespace.key(namespace))
        .filter(it -> new ShareConversion(state, it).needsLinks())
        .isEmpty()) {
      return Outcome.done();
    }
    for (Target next : links) {
      if (next.isPending(state, namespace)) {
        Inode target = next.link().target(state, namespace, next.scope()).orElseThrow();
        List<Sharing.Link> bound = new ArrayList<>(target.sharing().links());
        bound.add(
            new Sharing.Link(
                Sharing.Link.idOf(next.link().id()), Privacy.isPrivate(state, target)));
        state.put(target.withSharing(target.sharing().withLinks(bound)).withCtime(nowNanos));
      }
    }
    if (last) {
      state.put(new Counter(Counter.Kind.LINKS_BOUND, namespace, 1));
    }
    return Outcome.done();
  }
}
