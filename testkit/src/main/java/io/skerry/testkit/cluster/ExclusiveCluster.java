package io.skerry.testkit.cluster;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;

/// Gives an end-to-end test class a multi-process cluster whose servers it may kill, stop or pause.
/// Such classes use one cluster in turn; each finds all servers running and `/demo` empty. Prefer
/// [FaultCluster] if the test needs no signal.
@Tag("e2e")
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(ReusedClusters.class)
@ResourceLock("io.skerry.testkit.cluster.ExclusiveCluster")
public @interface ExclusiveCluster {
  /// The storage nodes are s1 to s4. All servers are assigned round-robin to sites a, b and c.
  int STORAGE_NODES = 4;
}
