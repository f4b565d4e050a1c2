/// The write-back mode: changes to directories that the mount has created are acknowledged from
/// memory and committed in ordered batches (ADR 0044). Start reading at `DelegatedTree`.
@NullMarked
package io.skerry.fuse.writeback;

import org.jspecify.annotations.NullMarked;
