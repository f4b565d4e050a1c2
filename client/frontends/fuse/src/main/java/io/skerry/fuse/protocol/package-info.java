/// The FUSE wire protocol: request decoding, reply encoding, cache notifications and handler
/// threads. Independent of the file system implementation and of system calls. The entry point is
/// {@link io.skerry.fuse.protocol.FuseServer}.
@NullMarked
package io.skerry.fuse.protocol;

import org.jspecify.annotations.NullMarked;
