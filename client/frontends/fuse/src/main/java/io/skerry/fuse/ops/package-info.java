/// Implements FUSE operations on top of the client library and keeps the kernel's caches coherent
/// with the cluster. The entry point is {@link io.skerry.fuse.ops.RequestDispatcher}.
@NullMarked
package io.skerry.fuse.ops;

import org.jspecify.annotations.NullMarked;
