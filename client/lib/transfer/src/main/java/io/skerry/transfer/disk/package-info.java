/// Access to local disks that transfers and sync share: the choice of a backend, the operations of
/// the portable one, and the comparison of names. Not part of the public API.
@NullMarked
package io.skerry.transfer.disk;

import org.jspecify.annotations.NullMarked;
