/// The gRPC chunk service for clients and other nodes. Each call verifies a capability, passes
/// admission control, and moves frames between the network and the store with bounded memory. Start
/// with {@link io.skerry.storage.rpc.WriteCall} and {@link io.skerry.storage.rpc.ReadCall}.
@NullMarked
package io.skerry.storage.rpc;

import org.jspecify.annotations.NullMarked;
