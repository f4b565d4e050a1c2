package io.skerry.testkit.cluster;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;

/// Gives a test class an in-process cluster whose servers it may kill and stop, with the topology
/// of [ExclusiveCluster]. Such classes use one cluster in turn; each finds all servers running and
/// `/demo` empty, and must undo its other changes.
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(ReusedClusters.class)
@ResourceLock("io.skerry.testkit.cluster.FaultCluster")
public @interface FaultCluster {}
