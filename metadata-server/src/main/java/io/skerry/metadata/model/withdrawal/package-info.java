/// The log that keeps withdrawn access withdrawn after a restore or a failover (ADR 0068).
@NullMarked
package io.skerry.metadata.model.withdrawal;

import org.jspecify.annotations.NullMarked;
