/// Hooks for front ends such as the FUSE mount: leases on cached metadata, invalidation callbacks,
/// and paths that identify files by inode. Applications do not need this package.
@NullMarked
package io.skerry.client.spi;

import org.jspecify.annotations.NullMarked;
