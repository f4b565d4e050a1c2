package io.skerry.metadata.command.share;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.Sharing;
import io.skerry.metadata.query.InspectLink;
import io.skerry.metadata.rules.permission.Privacy;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;

/// Records a share link in the inode that it will publish. The root group stores the link itself
/// afterwards. Does nothing at format level 1.
///
/// @param id see [Sharing.Link#id]
/// @param valid tells the links that have not ended, which stay when the inode has too many
public record BindLink(long nowNanos, InspectLink request, long id, LongPredicate valid)
    implements ClientCommand.FileChange {
  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Inode target = request.execute(state).inode();
    if (!Privacy.isRecorded(state) || target.sharing().link(id).isPresent()) {
      return Outcome.done();
    }
    List<Sharing.Link> links = new ArrayList<>(target.sharing().links());
    if (links.size() >= Sharing.MAX_ENTRIES && !links.removeIf(it -> !valid.test(it.id()))) {
      throw RejectedException.invalid(
          "A file or directory is limited to " + Sharing.MAX_ENTRIES + " links; revoke some");
    }
    links.add(new Sharing.Link(id, Privacy.isPrivate(state, target)));
    state.put(target.withSharing(target.sharing().withLinks(links)).withCtime(nowNanos));
    return Outcome.done();
  }
}
