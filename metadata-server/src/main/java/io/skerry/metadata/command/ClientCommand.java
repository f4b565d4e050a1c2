package io.skerry.metadata.command;

/// A command that a client submits under a request number. Authorization, mirror links, the disk
/// reserve and file versions treat it according to its properties, so none of them lists commands.
public interface ClientCommand extends Command {
  /// Returns the command's properties. They depend only on its fields, never on the state. A
  /// command that wraps others derives its properties from theirs.
  CommandProperties properties();

  /// An administrative change that may add or enlarge rows.
  interface Administration extends ClientCommand {
    @Override
    default CommandProperties properties() {
      return new CommandProperties(Effect.ADMINISTRATION, SpaceUse.USES, WritingSession.NONE);
    }
  }

  /// An administrative change that only deletes, releases or revokes something.
  interface FreeingAdministration extends ClientCommand {
    @Override
    default CommandProperties properties() {
      return new CommandProperties(Effect.ADMINISTRATION, SpaceUse.FREES, WritingSession.NONE);
    }
  }

  /// A change to files, outside a writing session, that may add or enlarge rows.
  interface FileChange extends ClientCommand {
    @Override
    default CommandProperties properties() {
      return new CommandProperties(Effect.FILE_CHANGE, SpaceUse.USES, WritingSession.NONE);
    }
  }

  /// A change to files that only deletes something.
  interface FreeingFileChange extends ClientCommand {
    @Override
    default CommandProperties properties() {
      return new CommandProperties(Effect.FILE_CHANGE, SpaceUse.FREES, WritingSession.NONE);
    }
  }
}
