/// Stores the rows of one metadata group in RocksDB. Changes are committed with their log index,
/// read through point-in-time views, and exported or imported as checkpoints. The package has no
/// dependency on Raft, but relies on the Raft log as its write-ahead log. Start with {@link
/// io.skerry.metadata.store.MetadataStore}.
@NullMarked
package io.skerry.metadata.store;

import org.jspecify.annotations.NullMarked;
