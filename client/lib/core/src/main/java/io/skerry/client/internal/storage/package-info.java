/// Transfers chunks to and from storage nodes: replica selection, hedged reads and quorum uploads.
/// Only ciphertext is sent. Start at [StorageNodeTracker].
@NullMarked
package io.skerry.client.internal.storage;

import org.jspecify.annotations.NullMarked;
