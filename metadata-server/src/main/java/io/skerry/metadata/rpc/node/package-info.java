/// Server heartbeats: registration, liveness, repair and deletion tasks, anti-entropy digests and
/// rollback detection.
@NullMarked
package io.skerry.metadata.rpc.node;

import org.jspecify.annotations.NullMarked;
