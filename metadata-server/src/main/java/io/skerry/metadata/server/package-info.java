/// The metadata server process: startup checks, wiring, the status page and metrics, plus the
/// offline tools for initialization, restore, quorum-loss recovery and certificate issuance. Only
/// this package exits the process or writes to the terminal. Start with {@link
/// io.skerry.metadata.server.MetadataServer}.
@NullMarked
package io.skerry.metadata.server;

import org.jspecify.annotations.NullMarked;
