/// State that readers and writers share: open-file leases, preallocated chunks and keys, and the
/// metadata requests for them. Start at [DataContext].
@NullMarked
package io.skerry.client.internal.content;

import org.jspecify.annotations.NullMarked;
