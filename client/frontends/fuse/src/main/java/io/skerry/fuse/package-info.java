/// Mounts a namespace as a local directory through FUSE. The entry point is {@link
/// io.skerry.fuse.Mount}. Accesses the cluster only through the client library.
@NullMarked
package io.skerry.fuse;

import org.jspecify.annotations.NullMarked;
