/// Serves reads from external stores and other sites, through a bounded cache.
@NullMarked
package io.skerry.storage.cache;

import org.jspecify.annotations.NullMarked;
