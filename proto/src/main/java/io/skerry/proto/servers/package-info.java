/// The list of metadata servers as clients and nodes know it: they come and go while the cluster
/// works. And what all servers have: the connections on which they report, and a status port.
@NullMarked
package io.skerry.proto.servers;

import org.jspecify.annotations.NullMarked;
