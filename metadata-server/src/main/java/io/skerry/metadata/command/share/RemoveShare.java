package io.skerry.metadata.command.share;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.file.Grant;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.InodeExtras;
import io.skerry.metadata.model.file.Share;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.share.ShareAuthority;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.InodeId;
import java.util.List;

/// Removes a share from its inode. Outcome: 1 if there was one, or else 0.
public record RemoveShare(
    long nowNanos, Caller caller, Namespace namespace, InodeId inode, Share.Grantee grantee)
    implements ClientCommand.FreeingFileChange {
  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    var rules = new ShareAuthority(state, caller, namespace);
    rules.requireChangeable();
    Inode entry = rules.requireRemovable(inode, grantee);
    if (entry.sharing().grant(grantee).isEmpty()) {
      return Outcome.done(0L);
    }
    List<Grant> kept =
        entry.sharing().grants().stream().filter(it -> !it.grantee().equals(grantee)).toList();
    InodeExtras extras = entry.extras().withKeyExposed(entry.fileKey() != 0);
    state.put(
        entry.withExtras(extras).withSharing(entry.sharing().withGrants(kept)).withCtime(nowNanos));
    return Outcome.done(1L);
  }
}
