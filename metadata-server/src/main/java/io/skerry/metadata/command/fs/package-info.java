/// File system operations, one command per operation. Start with {@link
/// io.skerry.metadata.command.fs.NamespaceCommand}.
@NullMarked
package io.skerry.metadata.command.fs;

import org.jspecify.annotations.NullMarked;
