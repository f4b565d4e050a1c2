/// The disks of a node as one store: which of them a chunk lies on, and going on without one that
/// fails. Start with {@link io.skerry.storage.disks.DiskSet}.
@NullMarked
package io.skerry.storage.disks;

import org.jspecify.annotations.NullMarked;
