/// gRPC handlers for file system clients: files, directories, attributes, locks, sessions,
/// delegations, the trash and change feeds.
@NullMarked
package io.skerry.metadata.rpc.fs;

import org.jspecify.annotations.NullMarked;
