/// Test clusters with real Raft, RocksDB, TLS and sockets, and the JUnit extensions that provide
/// them. Servers run in the test JVM or as separate processes and can be stopped, killed and
/// restarted. Start with {@link io.skerry.testkit.cluster.LocalCluster}. Not part of the
/// distribution.
@NullMarked
package io.skerry.testkit.cluster;

import org.jspecify.annotations.NullMarked;
