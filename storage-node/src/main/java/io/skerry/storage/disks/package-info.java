/// Combines a node's disks into one store: chunk placement across disks and handling of disk
/// failures. Start with {@link io.skerry.storage.disks.DiskSet}.
@NullMarked
package io.skerry.storage.disks;

import org.jspecify.annotations.NullMarked;
