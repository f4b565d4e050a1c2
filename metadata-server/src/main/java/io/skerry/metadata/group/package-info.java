/// The metadata groups hosted by this server, and the state that RPC handlers and background tasks
/// share: the root group cache, session leases and clocks.
@NullMarked
package io.skerry.metadata.group;

import org.jspecify.annotations.NullMarked;
