/// gRPC handlers for administration: namespaces, users, nodes, jobs, keys, backups and fsck.
@NullMarked
package io.skerry.metadata.rpc.admin;

import org.jspecify.annotations.NullMarked;
