package io.skerry.metadata.command;

/// What a [ClientCommand] declares about itself. There are deliberately no defaults.
///
/// @param effect decides which callers and which sides of a mirror link accept the command
/// @param space decides whether a leader with a full disk accepts it
/// @param writer decides whether a change to a file's data starts a new file version
public record CommandProperties(Effect effect, SpaceUse space, WritingSession writer) {}
