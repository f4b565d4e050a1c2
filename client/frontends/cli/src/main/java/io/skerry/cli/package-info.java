/// Entry point and command table of the `skerry` CLI. Commands are grouped into subpackages. They
/// parse arguments and format output; file system semantics belong in the client library and
/// servers.
@NullMarked
package io.skerry.cli;

import org.jspecify.annotations.NullMarked;
