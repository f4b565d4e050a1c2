/// Caches encrypted blocks on disk and in memory.
@NullMarked
package io.skerry.client.internal.blockcache;

import org.jspecify.annotations.NullMarked;
