package io.skerry.metadata.query;

import io.skerry.metadata.model.file.ExtendedAttribute;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.rules.generation.HistoryView;
import io.skerry.metadata.rules.inode.ExtendedAttributes;
import io.skerry.metadata.rules.inode.SystemAttribute;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ErrorCode;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Lists an inode's extended attributes or reads one value.
///
/// @param name the attribute to read; empty to list all names
public record ReadExtendedAttributes(Caller caller, FileTarget target, Optional<String> name) {
  /// Read permission is checked only if `name` is present, so values must not be exposed otherwise.
  public List<ExtendedAttribute> execute(StateReader live) throws RejectedException {
    StateReader state = HistoryView.of(live);
    Inode inode = new PathWalk(state, caller).lookUp(target);
    Optional<ExtendedAttribute> system = SystemAttribute.read(state, caller, inode);
    if (name.isEmpty()) {
      List<ExtendedAttribute> stored =
          state.scan(
              ExtendedAttribute.of(inode.namespace(), inode.id()),
              ExtendedAttributes.MAX_TOTAL_BYTES);
      return Stream.concat(system.stream(), stored.stream()).toList();
    }
    if ((caller.isMirror() || system.isPresent()) && name.get().equals(SystemAttribute.NAME)) {
      return List.of(system.orElseThrow(() -> new RejectedException(ErrorCode.NO_DATA)));
    }
    ExtendedAttributes.requireName(name.get());
    Permissions.require(state, caller, inode, Permissions.READ);
    return List.of(
        state.require(
            ExtendedAttribute.key(inode.namespace(), inode.id(), name.get()), ErrorCode.NO_DATA));
  }
}
