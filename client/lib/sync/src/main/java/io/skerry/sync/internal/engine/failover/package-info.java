/// Corrects the base after a failover, a restore or a rollback of either side.
@NullMarked
package io.skerry.sync.internal.engine.failover;

import org.jspecify.annotations.NullMarked;
