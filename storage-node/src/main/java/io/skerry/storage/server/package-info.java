/// The storage node process: startup, component wiring, the gRPC server, health and metrics. Start
/// with {@link io.skerry.storage.server.StorageServer}.
@NullMarked
package io.skerry.storage.server;

import org.jspecify.annotations.NullMarked;
