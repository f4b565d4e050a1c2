package io.skerry.metadata.command;

import static io.skerry.metadata.command.MetadataFixture.ADMIN;
import static io.skerry.metadata.command.MetadataFixture.NAMESPACE;
import static io.skerry.metadata.command.MetadataFixture.at;

import io.skerry.metadata.command.fs.DeleteTree;
import io.skerry.metadata.command.fs.EmptyTrash;
import io.skerry.metadata.command.fs.RestoreTrash;
import io.skerry.metadata.command.fs.SetAttributes;
import io.skerry.metadata.command.policy.NamespaceUpdates;
import io.skerry.metadata.query.ListTrash;
import io.skerry.metadata.rules.inode.AttributeChange;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/// Helpers for trash operations on the namespace of a [MetadataFixture].
public record TrashFixture(MetadataFixture fixture) {
  /// Sets the trash retention. Zero disables the trash.
  public void setRetention(long seconds) {
    fixture.runOk(NamespaceUpdates.trash(ADMIN, "demo", seconds));
  }

  /// Deletes a file or tree and returns its trash entry ID, or 0 if no entry was created.
  public long remove(Caller caller, String path) {
    return fixture.runOk(new DeleteTree(fixture.tick(), caller, at(path))).ids().get(1);
  }

  public RestoreTrash restore(Caller caller, long entryId) {
    return new RestoreTrash(fixture.tick(), caller, NAMESPACE, entryId, Optional.empty());
  }

  public RestoreTrash restore(Caller caller, long entryId, String target) {
    return new RestoreTrash(fixture.tick(), caller, NAMESPACE, entryId, Optional.of(at(target)));
  }

  /// Permanently deletes trash entries and returns the number deleted.
  public long empty(Caller caller, Long... entryIds) {
    EmptyTrash command = new EmptyTrash(fixture.tick(), caller, NAMESPACE, List.of(entryIds));
    Outcome.Done done = fixture.runOk(command);
    return done.ids().get(0);
  }

  /// Returns the paths of the entries visible to `caller`, newest first. Uses small pages to
  /// exercise pagination.
  public List<String> list(Caller caller, String path) {
    List<String> paths = new ArrayList<>();
    long before = Long.MAX_VALUE;
    do {
      ListTrash.Page page =
          new ListTrash(caller, NAMESPACE, path, before, 2).execute(fixture.store());
      page.entries().forEach(found -> paths.add(found.path()));
      before = page.next();
    } while (before != 0);
    return paths;
  }

  public void chmod(Caller caller, String path, int mode) {
    OptionalInt none = OptionalInt.empty();
    OptionalLong noTime = OptionalLong.empty();
    AttributeChange change =
        new AttributeChange(OptionalInt.of(mode), none, none, noTime, noTime, false, false);
    fixture.runOk(new SetAttributes(fixture.tick(), caller, at(path), change));
  }
}
