/// The metadata server's gRPC layer. Each handler resolves the caller and the metadata group,
/// converts the request to a command or query, and converts the result back; file system rules live
/// elsewhere.
///
/// This package holds the shared threading, multiplexing and error mapping. The handlers are in the
/// subpackages; start with {@link io.skerry.metadata.rpc.fs.NamespaceHandlers}.
@NullMarked
package io.skerry.metadata.rpc;

import org.jspecify.annotations.NullMarked;
