/// A TCP proxy that injects network faults: partitions, latency, throttling and lost responses.
@NullMarked
package io.skerry.localcluster.proxy;

import org.jspecify.annotations.NullMarked;
