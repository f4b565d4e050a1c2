/// Read-only checks of metadata consistency and data availability, behind `skerry fsck`. Start with
/// {@link io.skerry.metadata.fsck.FsckScan}.
@NullMarked
package io.skerry.metadata.fsck;

import org.jspecify.annotations.NullMarked;
