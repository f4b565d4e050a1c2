package io.skerry.metadata.command.fs;

import io.skerry.metadata.command.ClientCommand;

/// A user operation on files and directories. The interface is `sealed`, so a reference model that
/// omits an operation does not compile.
public sealed interface NamespaceCommand extends ClientCommand
    permits CloneFile,
        CloneRange,
        CloneTree,
        CloseForWrite,
        CommitFile,
        Concatenate,
        CreateFile,
        DeleteTree,
        EmptyTrash,
        MakeDirectory,
        MakeLink,
        MakeNode,
        MakeSymbolicLink,
        OpenForWrite,
        PunchHole,
        ReleaseAllocations,
        ReleaseLocks,
        RemoveDirectory,
        RemoveExtendedAttribute,
        Rename,
        RestoreTrash,
        SetAcl,
        SetAttributes,
        SetDirectoryQuota,
        SetExtendedAttribute,
        AcquireLock,
        Truncate,
        Unlink {
  /// Returns the ID of the namespace that the command operates on.
  default int namespace() {
    return switch (this) {
      case CloneFile it -> it.target().namespace();
      case CloneRange it -> it.target().namespace();
      case CloneTree it -> it.target().namespace();
      case Concatenate it -> it.target().namespace();
      case CreateFile it -> it.target().namespace();
      case DeleteTree it -> it.target().namespace();
      case MakeDirectory it -> it.target().namespace();
      case MakeLink it -> it.target().namespace();
      case MakeNode it -> it.target().namespace();
      case MakeSymbolicLink it -> it.target().namespace();
      case OpenForWrite it -> it.target().namespace();
      case PunchHole it -> it.target().namespace();
      case RemoveDirectory it -> it.target().namespace();
      case RemoveExtendedAttribute it -> it.target().namespace();
      case Rename it -> it.target().namespace();
      case SetAcl it -> it.target().namespace();
      case SetAttributes it -> it.target().namespace();
      case SetDirectoryQuota it -> it.directory().namespace();
      case SetExtendedAttribute it -> it.target().namespace();
      case AcquireLock it -> it.target().namespace();
      case Truncate it -> it.target().namespace();
      case Unlink it -> it.target().namespace();
      case ReleaseAllocations it -> it.namespace();
      case CloseForWrite it -> it.namespace();
      case CommitFile it -> it.namespace();
      case EmptyTrash it -> it.namespace();
      case ReleaseLocks it -> it.namespace();
      case RestoreTrash it -> it.namespace();
    };
  }
}
