package io.skerry.metadata.command.share;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.file.Grant;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.Share;
import io.skerry.metadata.model.file.Sharing;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Privacy;
import io.skerry.metadata.rules.share.ShareAuthority;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.NamespaceRole;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Shares a file or directory, or changes the role of a share. Only that entry's inode changes.
/// Outcome: 1 if anything changed, or else 0.
///
/// @param role READER or WRITER
/// @param granteeRole the role that the grantee has throughout the namespace
/// @param ids random values for a new [Grant]
public record AddShare(
    long nowNanos,
    Caller caller,
    Namespace namespace,
    FileTarget target,
    Share.Grantee grantee,
    NamespaceRole role,
    NamespaceRole granteeRole,
    Ids ids)
    implements ClientCommand.FileChange {
  public record Ids(long id, long writeId) {}

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    var rules = new ShareAuthority(state, caller, namespace);
    rules.requireChangeable();
    Inode entry = rules.resolve(target, role);
    List<Grant> grants = new ArrayList<>(caller.active(entry.sharing().grants()));
    Optional<Grant> old = entry.sharing().withGrants(grants).grant(grantee);
    Optional<Long> writeId = old.map(Grant::writeId).filter(it -> it != 0);
    Grant grant =
        new Grant(
            old.map(Grant::id).orElse(ids.id()),
            role == NamespaceRole.WRITER ? writeId.orElse(ids.writeId()) : 0,
            grantee,
            caller.uid(),
            rules.authority(entry, grantee, granteeRole, role),
            old.map(Grant::sinceNanos).orElse(nowNanos),
            Privacy.isPrivate(state, entry));
    if (entry.sharing().grants().contains(grant)) {
      return Outcome.done(0L);
    }
    old.ifPresent(grants::remove);
    if (grants.size() >= Sharing.MAX_ENTRIES) {
      throw RejectedException.invalid(
          "A file or directory is limited to "
              + Sharing.MAX_ENTRIES
              + " shares; share it with a group");
    }
    grants.add(grant);
    state.put(entry.withSharing(entry.sharing().withGrants(grants)).withCtime(nowNanos));
    return Outcome.done(1L);
  }
}
