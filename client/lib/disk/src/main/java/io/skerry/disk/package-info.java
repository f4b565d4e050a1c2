/// Access to local disks, for transfers and sync. Start at [io.skerry.disk.DiskBackend], which
/// opens a [io.skerry.disk.Descriptor]. Not part of the public API.
@NullMarked
package io.skerry.disk;

import org.jspecify.annotations.NullMarked;
