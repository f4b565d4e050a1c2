/// Detects and repairs differences between the metadata and the chunks on storage nodes (P9, ADR
/// 0020). The leader of each data group requests digests in heartbeat responses and narrows a
/// mismatch down to individual chunks.
@NullMarked
package io.skerry.metadata.maintenance.antientropy;

import org.jspecify.annotations.NullMarked;
