package io.skerry.metadata.command.object;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.object.BucketName;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/// Binds an export to its directory, and keeps the link's text at the directory's path, from which
/// mirrors bind it again. Does nothing if the name has another entry by now.
public record BindExport(
    long nowNanos, int namespace, Name name, BucketName.Export export, String target)
    implements Command {
  @Override
  public Outcome execute(Overlay state) {
    Optional<Inode> found =
        state
            .get(Dentry.key(namespace, InodeId.ROOT, name))
            .filter(it -> it.child().value() == export.link())
            .flatMap(it -> state.get(it.childKey()));
    boolean boundElsewhere =
        state
            .get(BucketName.key(namespace, name))
            .map(BucketName::export)
            .filter(it -> it.link() == export.link() && it.isBound() && !it.equals(export))
            .isPresent();
    if (found.isEmpty() || boundElsewhere) {
      return Outcome.done();
    }
    Inode link = found.get();
    state.put(new BucketName(namespace, name, link.ownership().uid(), export));
    if (!link.linkTarget().equals(target)
        && state.mirrors(namespace).stream().allMatch(it -> it.role().isWritable())) {
      state.put(retargeted(link, state.versionFloor(link)));
    }
    return Outcome.done();
  }

  private Inode retargeted(Inode link, long versionFloor) {
    long size = target.getBytes(StandardCharsets.UTF_8).length;
    return new Inode(
            namespace,
            link.id(),
            link.type(),
            link.ownership(),
            link.times(),
            link.size(),
            link.links(),
            link.version(),
            link.parent(),
            target,
            link.fileKey(),
            link.children(),
            link.extras())
        .withContent(versionFloor, size, nowNanos, nowNanos);
  }
}
