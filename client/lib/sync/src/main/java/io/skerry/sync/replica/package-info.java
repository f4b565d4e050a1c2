/// An encrypted offline replica for applications. Start with [OfflineReplica].
@NullMarked
package io.skerry.sync.replica;

import org.jspecify.annotations.NullMarked;
