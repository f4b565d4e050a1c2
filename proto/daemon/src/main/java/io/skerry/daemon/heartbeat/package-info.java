/// The heartbeat client that registers a server with the metadata service.
@NullMarked
package io.skerry.daemon.heartbeat;

import org.jspecify.annotations.NullMarked;
