/// TLS connections to servers, one channel per address. Independent of files, leaders and sessions.
/// Start at [ChannelPool].
@NullMarked
package io.skerry.client.internal.transport;

import org.jspecify.annotations.NullMarked;
