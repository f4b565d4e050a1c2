/// Replaces JRaft's transport with gRPC over mutual TLS. Log entries and heartbeats use ordered
/// streams, and all other messages use unary calls. The set of message types is fixed; no class is
/// loaded by a name received from the network. Start with {@link
/// io.skerry.metadata.raft.transport.RaftTransport}.
@NullMarked
package io.skerry.metadata.raft.transport;

import org.jspecify.annotations.NullMarked;
