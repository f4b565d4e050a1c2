package io.skerry.metadata.command.mirror;

import static io.skerry.metadata.state.RejectedException.notPermitted;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.fs.AcquireLock;
import io.skerry.metadata.command.fs.CloseForWrite;
import io.skerry.metadata.command.fs.EmptyTrash;
import io.skerry.metadata.command.fs.PurgeVersions;
import io.skerry.metadata.command.fs.ReleaseAllocations;
import io.skerry.metadata.command.fs.ReleaseLocks;
import io.skerry.metadata.command.fs.SetDirectoryQuota;
import io.skerry.metadata.command.session.AllocateChunks;
import io.skerry.metadata.command.snapshot.CreateSnapshot;
import io.skerry.metadata.command.snapshot.DeleteSnapshot;
import io.skerry.metadata.command.snapshot.LockSnapshot;
import io.skerry.metadata.command.snapshot.RenameSnapshot;
import io.skerry.metadata.command.staging.DiscardStagedFile;
import io.skerry.metadata.model.mirror.Mirror;
import io.skerry.metadata.model.mirror.MirrorConfig.Role;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ErrorCode;
import java.util.List;

/// Applies the roles and fences of a namespace's links to a client's command. Every command that is
/// not listed here counts as a change to files.
public final class MirrorGuard {
  private MirrorGuard() {}

  /// Rejects a command that the links do not permit, and records that a permitted one leaves a
  /// replica between two recovery points.
  ///
  /// @param token identifies the client as the holder of a fence
  public static void admit(Overlay state, int namespace, Caller caller, long token, Command command)
      throws RejectedException {
    List<Mirror> links = state.mirrors(namespace);
    if ((links.isEmpty() && !caller.isMirror()) || isReadOrCleanup(command)) {
      return;
    }
    Mirror.Fence fence = new Mirror.Fence(caller.principal(), token);
    if (caller.isMirror()) {
      requireService(state, links, fence, command);
    }
    if (!changesFiles(command)) {
      return;
    }
    for (Mirror link : links) {
      if (!link.role().isWritable()
          && (link.role() == Role.FROZEN || !link.fence().equals(fence))) {
        throw RejectedException.readOnly(link);
      }
    }
    for (Mirror link : links) {
      // Clients allocate in the background, also after a round.
      if (!link.role().isWritable()
          && !link.snapshots().dirty()
          && !(command instanceof AllocateChunks)) {
        state.put(link.withDirty(true));
      }
    }
  }

  private static void requireService(
      StateReader state, List<Mirror> links, Mirror.Fence fence, Command command)
      throws RejectedException {
    if (isLocalAdministration(command)) {
      throw notPermitted(
          "A mirror service cannot change snapshots, file versions, the trash or quotas");
    }
    Mirror own =
        links.stream()
            .filter(it -> it.config().principal().equals(fence.principal()))
            .findFirst()
            .orElseThrow(
                () -> new RejectedException(ErrorCode.FENCED, "No mirror link uses this identity"));
    if (!own.fence().equals(fence)) {
      throw MirrorAccess.fenced(own);
    }
    if (own.role() == Role.PRIMARY && changesFiles(command)) {
      MirrorAccess.requireDemotable(state, own);
    }
  }

  /// Returns whether a command needs no write access: shared locks, and cleanup by a client that
  /// has lost that access.
  public static boolean isReadOrCleanup(Command command) {
    return switch (command) {
      case ReleaseLocks _, CloseForWrite _, ReleaseAllocations _ -> true;
      case AcquireLock acquire -> !acquire.request().exclusive();
      default -> false;
    };
  }

  private static boolean isLocalAdministration(Command command) {
    return switch (command) {
      case DeleteSnapshot _, RenameSnapshot _, LockSnapshot _ -> true;
      case PurgeVersions _, EmptyTrash _, SetDirectoryQuota _ -> true;
      default -> false;
    };
  }

  private static boolean changesFiles(Command command) {
    return !(isLocalAdministration(command)
        || command instanceof CreateSnapshot
        || command instanceof DiscardStagedFile);
  }
}
