/// Sockets, name resolution, connection limits and congestion detection.
@NullMarked
package io.skerry.transport.net;

import org.jspecify.annotations.NullMarked;
