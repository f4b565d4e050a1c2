package io.skerry.metadata.command;

import static io.skerry.metadata.command.Scene.ADMIN;
import static io.skerry.metadata.command.Scene.NAMESPACE;
import static io.skerry.metadata.command.Scene.at;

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

/// Short words for what people do with the trash of a scene's namespace.
public record TrashScene(Scene fixture) {
  /// How long what is removed can be brought back.
  public void keep(long seconds) {
    fixture.done(NamespaceUpdates.trash(ADMIN, "demo", seconds));
  }

  /// Removes a file or tree and answers its number in the trash.
  public long remove(Caller caller, String path) {
    return fixture.done(new DeleteTree(fixture.tick(), caller, at(path))).ids().get(1);
  }

  public RestoreTrash restore(Caller caller, long number) {
    return new RestoreTrash(fixture.tick(), caller, NAMESPACE, number, Optional.empty());
  }

  public RestoreTrash restore(Caller caller, long number, String target) {
    return new RestoreTrash(fixture.tick(), caller, NAMESPACE, number, Optional.of(at(target)));
  }

  /// Removes things for good and answers how many went.
  public long empty(Caller caller, Long... numbers) {
    EmptyTrash command = new EmptyTrash(fixture.tick(), caller, NAMESPACE, List.of(numbers));
    Outcome.Done done = fixture.done(command);
    return done.ids().get(0);
  }

  /// Paths of what somebody sees, newest first, page by page.
  public List<String> listed(Caller caller, String path) {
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

  public void mode(Caller caller, String path, int mode) {
    OptionalInt none = OptionalInt.empty();
    OptionalLong never = OptionalLong.empty();
    AttributeChange change =
        new AttributeChange(OptionalInt.of(mode), none, none, never, never, false, false);
    fixture.done(new SetAttributes(fixture.tick(), caller, at(path), change));
  }
}
