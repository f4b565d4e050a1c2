/// Hides latency during directory scans (`tar`, `cp -r`, `grep -r`) by prefetching files and
/// listings. The entry point is {@link io.skerry.fuse.prefetch.Prefetcher}.
@NullMarked
package io.skerry.fuse.prefetch;

import org.jspecify.annotations.NullMarked;
