package io.skerry.metadata.command;

/// A command that a client submits under a request number. Authorization, mirror links, the disk
/// reserve and file versions treat it according to its properties, so none of them lists commands.
public interface ClientCommand extends Command {
  /// Returns the command's properties. They depend only on its fields, never on the state. A
  /// command that wraps others derives its properties from theirs.
  CommandProperties properties();
}
